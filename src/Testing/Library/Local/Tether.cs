using System.Diagnostics;

namespace MiniKube.Testing.Local;

/// <summary>Kills a process and its children when it is disposed, or when this process ends in any way. On Unix, the process gets a group
/// of its own, which a shell kills when its standard input is closed.</summary>
internal sealed class Tether : IDisposable
{
    /// <summary>If this process is killed before it has told the shell the ID, the shell finds the program by this variable.</summary>
    internal const string Mark = "MK_TETHER";

    internal const string Watchdog = $"""
        trap '' HUP INT TERM
        if ! read -r target; then
          for id in $(grep -lsxzF "{Mark}=$2" /proc/[0-9]*/environ | cut -d/ -f3); do kill -9 "-$id" "$id" 2>/dev/null; done
          exit
        fi
        while read -r signal; do kill "-$signal" "$target"; [ "$signal" = 9 ] && exit; done
        kill -9 "$target"
        [ -z "$1" ] || rm -rf "$1"
        """;

    /// <summary>The words that run a command in a new session. macOS lacks setsid, but has Perl.</summary>
    private static readonly Lazy<string[]> NewSession = new(() => ProgramFile.InPath("setsid") is { } setsid ? [setsid]
        : ProgramFile.InPath("perl") is { } perl ? [perl, "-MPOSIX", "-e", "setsid; exec {$ARGV[0]} @ARGV; die $!"]
        : []);

    private readonly object _gate = new();
    private readonly Process _process;
    private readonly Process? _watchdog;
    private readonly IDisposable? _job;
    private bool _isDisposed;

    private Tether(Process process, Process? watchdog, IDisposable? job) => (_process, _watchdog, _job) = (process, watchdog, job);

    public int ProcessId { get; private init; }

    /// <summary>Takes the place of <see cref="Process.Start()"/>, and has its exceptions.</summary>
    /// <param name="folder">Is deleted on Unix if this process ends without disposing the result.</param>
    public static Tether Start(Process process, string folder = "")
    {
        if (OperatingSystem.IsWindows())
        {
            process.Start();
            return new Tether(process, null, WindowsJob.Around(process)) { ProcessId = process.Id };
        }

        var mark = process.StartInfo.Environment[Mark] = Guid.NewGuid().ToString("N");
        string[] words = [.. NewSession.Value, "/bin/sh", "-c", Watchdog, "mk-tether", folder, mark];
        var start = new ProcessStartInfo(words[0], words[1..]);
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        var watchdog = Process.Start(start)!;
        try
        {
            var target = StartInSession(process) ? -process.Id : process.Id;
            var tether = new Tether(process, watchdog, null) { ProcessId = process.Id };
            tether.Tell(target);
            return tether;
        }
        catch
        {
            Release(watchdog);
            throw;
        }
    }

    /// <summary>Sends a signal to the process and its children. Windows has none, and kills them.</summary>
    public void Send(StopSignal signal)
    {
        if (_watchdog is null || signal == StopSignal.Kill) Dispose();
        else Tell((int)signal);
    }

    public void Dispose()
    {
        lock (_gate)
        {
            if (_isDisposed) return;
            // This also finds the children that have left the group, but not orphans.
            if (!_process.HasExited) _process.Kill(entireProcessTree: true);
            Tell((int)StopSignal.Kill);
            _isDisposed = true;
        }

        _job?.Dispose();
        if (_watchdog is not null) Release(_watchdog);
    }

    private static void Release(Process watchdog)
    {
        watchdog.StandardInput.BaseStream.Dispose();
        watchdog.WaitForExit();
        watchdog.Dispose();
    }

    /// <returns>Whether the process leads a new group. A program that is not found is left to .NET, for its error.</returns>
    private static bool StartInSession(Process process)
    {
        var start = process.StartInfo;
        var (name, line) = (start.FileName, start.Arguments);
        string[] prefix = [];
        if (NewSession.Value is [var launcher, .. var options] && Locate(name) is { } program)
            (start.FileName, prefix) = (launcher, [.. options, program]);
        foreach (var word in Enumerable.Reverse(prefix))
        {
            if (line.Length == 0) start.ArgumentList.Insert(0, word);
            else start.Arguments = $"\"{word.Replace("\"", "\\\"", StringComparison.Ordinal)}\" {start.Arguments}";
        }

        try
        {
            process.Start();
            return prefix.Length > 0;
        }
        finally
        {
            (start.FileName, start.Arguments) = (name, line);
            for (var i = 0; line.Length == 0 && i < prefix.Length; i++) start.ArgumentList.RemoveAt(0);
        }
    }

    /// <summary>Looks where .NET does: beside this executable, in the current folder, and in <c>PATH</c>.</summary>
    private static string? Locate(string name) =>
        ProgramFile.Runnable(Path.Combine(Path.GetDirectoryName(Environment.ProcessPath) ?? "/", name))
        ?? ProgramFile.Runnable(Path.Combine(Environment.CurrentDirectory, name)) ?? ProgramFile.InPath(name);

    private void Tell(int number)
    {
        try
        {
            lock (_gate)
            {
                if (!_isDisposed) _watchdog?.StandardInput.Write(FormattableString.Invariant($"{number}\n"));
            }
        }
        catch (IOException)
        {
            // The shell has been killed.
        }
    }
}
