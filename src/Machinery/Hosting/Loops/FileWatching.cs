namespace MiniKube.Machinery.Hosting.Loops;

/// <summary>Pods that run as root can use up the machine's inotify instances and watches.</summary>
public static class FileWatching
{
    /// <summary>Starts the watcher unless it is running. After a failure, it can be called again.</summary>
    /// <remarks>.NET reports a missing watch only as an event, and then considers the watcher started. Throwing from that event aborts the
    /// start. Stopping the watcher afterwards would leak its thread, which only the removal of a watch wakes.</remarks>
    /// <exception cref="IOException">The folder cannot be watched.</exception>
    public static void Start(FileSystemWatcher watcher)
    {
        var caller = Environment.CurrentManagedThreadId;
        watcher.Error += Abort;
        try
        {
            watcher.EnableRaisingEvents = true;
        }
        finally
        {
            watcher.Error -= Abort;
        }

        void Abort(object sender, ErrorEventArgs e)
        {
            if (Environment.CurrentManagedThreadId == caller) throw new IOException(e.GetException().Message, e.GetException());
        }
    }
}
