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
        using var process = new Process { StartInfo = command, EnableRaisingEvents = true };
        var exited = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        process.Exited += (_, _) => exited.TrySetResult();
        process.OutputDataReceived += Receive;
        process.ErrorDataReceived += Receive;
        using (_running = Start(process))
        {
            if (output is not null)
            {
                process.BeginOutputReadLine();
                process.BeginErrorReadLine();
            }

            await exited.Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await exited.Task.ConfigureAwait(false);
        using var patience = new CancellationTokenSource(MaxOutputWait);
        await process.WaitForExitAsync(patience.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return process.ExitCode;

        void Receive(object sender, DataReceivedEventArgs line)
        {
            if (line.Data is not null) output!(line.Data);
        }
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
