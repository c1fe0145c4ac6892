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

    private readonly Lock _gate = new();
    private readonly Process _process;
    private readonly Process? _watchdog;
    private bool _isDisposed;

    private Tether(Process process, Process? watchdog) => (_process, _watchdog, ProcessId) = (process, watchdog, process.Id);

    public int ProcessId { get; }

    /// <summary>Takes the place of <see cref="Process.Start()"/>, and has its exceptions.</summary>
    /// <param name="folder">Is deleted on Unix if this process ends without disposing the result.</param>
    public static Tether Start(Process process, string folder = "")
    {
        var command = process.StartInfo;
        if (OperatingSystem.IsWindows())
        {
            command.KillOnParentExit = true;
            process.Start();
            return new Tether(process, null);
        }

        var mark = command.Environment[Mark] = Guid.NewGuid().ToString("N");
        var watchdog = Process.Start(new ProcessStartInfo("/bin/sh", ["-c", Watchdog, "mk-tether", folder, mark])
        {
            StartDetached = true,
            RedirectStandardInput = true,
        })!;
        try
        {
            StartInSession(process);
            var tether = new Tether(process, watchdog);
            tether.Tell(-process.Id);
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

        if (_watchdog is not null) Release(_watchdog);
    }

    private static void Release(Process watchdog)
    {
        watchdog.StandardInput.BaseStream.Dispose();
        watchdog.WaitForExit();
        watchdog.Dispose();
    }

    private static void StartInSession(Process process)
    {
        var command = process.StartInfo;
        command.StartDetached = true;

        // A detached process does not inherit the standard streams by itself.
        if (!command.RedirectStandardOutput)
        {
            command.StandardInputHandle = Console.OpenStandardInputHandle();
            command.StandardOutputHandle = Console.OpenStandardOutputHandle();
            command.StandardErrorHandle = Console.OpenStandardErrorHandle();
        }

        process.Start();
    }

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
