namespace MiniKube.Machinery.Hosting.Loops;

/// <summary>Pods that run as root can use up the machine's inotify instances and watches.</summary>
public static class FileWatching
{
    /// <summary>Starts the watcher unless it is running. After a failure, it can be called again.</summary>
    /// <remarks>.NET considers the watcher started even after a failure. It reports a missing watch only as an event.</remarks>
    /// <exception cref="IOException">The folder cannot be watched.</exception>
    public static void Start(FileSystemWatcher watcher)
    {
        var caller = Environment.CurrentManagedThreadId;
        Exception? failure = null;
        watcher.Error += Note;
        try
        {
            watcher.EnableRaisingEvents = true;
        }
        catch (IOException e)
        {
            failure = e;
        }
        finally
        {
            watcher.Error -= Note;
        }

        if (failure is null) return;
        watcher.EnableRaisingEvents = false;
        throw new IOException(failure.Message, failure);

        void Note(object sender, ErrorEventArgs e)
        {
            if (Environment.CurrentManagedThreadId == caller) failure = e.GetException();
        }
    }
}
