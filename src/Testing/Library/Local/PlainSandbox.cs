using System.ComponentModel;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace MiniKube.Testing.Local;

/// <summary>Runs a program as an ordinary child process, with the files and ports of the machine.</summary>
/// <param name="folder">Is deleted if this process is killed while the program runs.</param>
internal sealed class PlainSandbox(string folder = "") : ISandbox
{
    /// <summary>A child that the program has left behind can keep its output open.</summary>
    private static readonly TimeSpan MaxOutputWait = TimeSpan.FromSeconds(5);

    private volatile Tether? _running;

    public int? ProcessId => _running?.ProcessId;

    public async Task<int> RunAsync(ProcessStartInfo command, Action<string>? output, CancellationToken cancellationToken)
    {
        command.UseShellExecute = false;
        command.RedirectStandardInput = command.RedirectStandardOutput = command.RedirectStandardError = output is not null;
        command.CreateNoWindow = true;
        using var process = new Process { StartInfo = command };
        using var stopReading = new CancellationTokenSource();
        Task reading;
        using (_running = Start(process))
        {
            reading = output is null
                ? Task.CompletedTask
                : Task.Run(() => ForwardAsync(process, output, stopReading.Token), CancellationToken.None);
            await process.WaitForExitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // Disposing the tether has killed the program and its children.
        await process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
        stopReading.CancelAfter(MaxOutputWait);
        await reading.ConfigureAwait(false);
        return process.ExitCode;
    }

    public void Send(StopSignal signal) => _running?.Send(signal);

    public async Task<Stream?> ConnectAsync(int port, CancellationToken cancellationToken) =>
        await Ports.ConnectAsync(new IPEndPoint(IPAddress.Loopback, port), cancellationToken).ConfigureAwait(false)
        ?? (Socket.OSSupportsIPv6
            ? await Ports.ConnectAsync(new IPEndPoint(IPAddress.IPv6Loopback, port), cancellationToken).ConfigureAwait(false)
            : null);

    public ValueTask DisposeAsync()
    {
        _running?.Dispose();
        return ValueTask.CompletedTask;
    }

    private static async Task ForwardAsync(Process process, Action<string> output, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var line in process.ReadAllLinesAsync(cancellationToken).ConfigureAwait(false))
                output(line.Content);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // A child that has left the program's group still has the output open.
        }
    }

    private Tether Start(Process process)
    {
        try
        {
            return Tether.Start(process, folder);
        }
        catch (Win32Exception e)
        {
            throw new TestClusterException(e.Message, e);
        }
    }
}
