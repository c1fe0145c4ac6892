using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using System.Text;

namespace MiniKube.Testing.Local;

/// <summary>Runs a program in namespaces, through the host's <c>SandboxCommand</c>, which describes the protocol.</summary>
internal sealed class NamespaceSandbox : ISandbox
{
    /// <summary>Where a program finds <see cref="PodFolder.Kubeconfig"/>, whatever its volumes hide.</summary>
    public const string Kubeconfig = "/.pod/home/.kube/config";

    private const string EndOfOutput = "\0end";

    private static readonly TimeSpan MaxExitWait = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly PodFolder _folder;
    private readonly Process _process;
    private StreamReader? _control;

    private NamespaceSandbox(PodFolder folder, Process process) => (_folder, _process, ProcessId) = (folder, process, process.Id);

    public int? ProcessId { get; }

    /// <param name="setup">The requests that build the sandbox. The last is <c>enter</c>.</param>
    /// <param name="isCaptured">False if programs use the standard streams of this process.</param>
    public static async Task<NamespaceSandbox> StartAsync(Namespaces namespaces, PodFolder folder, IEnumerable<string[]> setup,
        bool isCaptured, CancellationToken cancellationToken)
    {
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(Path.Combine(folder.Root, "control")));
        listener.Listen();
        var command = namespaces.Command(folder.Root);
        command.RedirectStandardInput = command.RedirectStandardOutput = command.RedirectStandardError = isCaptured;
        var sandbox = new NamespaceSandbox(folder, Process.Start(command)!);
        try
        {
            await sandbox.AcceptAsync(listener, cancellationToken).ConfigureAwait(false);
            sandbox.Request(isCaptured ? setup.Prepend(["capture"]) : setup);
            return await sandbox.ReplyAsync(cancellationToken).ConfigureAwait(false) is { Length: > 0 } error
                ? throw new TestClusterException($"The pod's files and network could not be set up: {error}")
                : sandbox;
        }
        catch
        {
            await sandbox.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    public async Task<int> RunAsync(ProcessStartInfo command, Action<string>? output, CancellationToken cancellationToken)
    {
        Request(command.Environment.Select(variable => new[] { "set", variable.Key, variable.Value ?? "" })
            .Append(["start", command.FileName, .. command.ArgumentList]));
        using var kill = cancellationToken.Register(() => Send(StopSignal.Kill));
        if (await ReplyAsync(CancellationToken.None).ConfigureAwait(false) is { Length: > 0 } error) throw new TestClusterException(error);
        if (output is not null) await ReadOutputAsync(output).ConfigureAwait(false);
        var reply = await ReplyAsync(CancellationToken.None).ConfigureAwait(false);
        return int.TryParse(reply, CultureInfo.InvariantCulture, out var code) ? code : throw new TestClusterException(reply);
    }

    public void Send(StopSignal signal) => Request([["signal", signal.ToString("D")]]);

    public Task<Stream?> ConnectAsync(int port, CancellationToken cancellationToken) =>
        ConnectAsync(_folder.Socket, port, cancellationToken);

    /// <param name="socket">The <see cref="PodFolder.Socket"/> of any sandbox.</param>
    public static async Task<Stream?> ConnectAsync(string socket, int port, CancellationToken cancellationToken)
    {
        var stream = await Ports.ConnectAsync(new UnixDomainSocketEndPoint(socket), cancellationToken).ConfigureAwait(false);
        if (stream is null) return null;
        var answer = new byte[1];
        try
        {
            await stream.WriteAsync(new[] { (byte)(port >> 8), (byte)port }, cancellationToken).ConfigureAwait(false);
            await stream.ReadExactlyAsync(answer, cancellationToken).ConfigureAwait(false);
            return answer[0] == 0 ? null : stream;
        }
        finally
        {
            if (answer[0] == 0) await stream.DisposeAsync().ConfigureAwait(false);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _control?.Dispose();
        using var patience = new CancellationTokenSource(_control is null ? TimeSpan.Zero : MaxExitWait);
        await _process.WaitForExitAsync(patience.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!_process.HasExited) _process.Kill(entireProcessTree: true);
        if (_process.StartInfo.RedirectStandardOutput) _process.StandardOutput.Dispose();
        _process.Dispose();
    }

    private async Task AcceptAsync(Socket listener, CancellationToken cancellationToken)
    {
        var accepting = listener.AcceptAsync(cancellationToken).AsTask();
        if (await Task.WhenAny(accepting, _process.WaitForExitAsync(CancellationToken.None)).ConfigureAwait(false) != accepting)
        {
            var error = _process.StartInfo.RedirectStandardError
                ? await _process.StandardError.ReadToEndAsync(cancellationToken).ConfigureAwait(false)
                : "";
            throw new TestClusterException($"The program's namespaces could not be created. {error}".TrimEnd());
        }

        _control = new StreamReader(new NetworkStream(await accepting.ConfigureAwait(false), ownsSocket: true));
    }

    private async Task ReadOutputAsync(Action<string> output)
    {
        while (await _process.StandardOutput.ReadLineAsync().ConfigureAwait(false) is { } line and not EndOfOutput)
        {
            var isLast = line.EndsWith(EndOfOutput, StringComparison.Ordinal);
            output(isLast ? line[..^EndOfOutput.Length] : line);
            if (isLast) return;
        }
    }

    private void Request(IEnumerable<string[]> requests)
    {
        var text = string.Concat(requests.Select(words => $"{string.Join(' ', words.Select(Uri.EscapeDataString))}\n"));
        try
        {
            lock (_gate) _control!.BaseStream.Write(Encoding.ASCII.GetBytes(text));
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // The sandbox has ended, which the next reply reports.
        }
    }

    private async Task<string> ReplyAsync(CancellationToken cancellationToken)
    {
        const string ended = "The process that holds the program's namespaces has ended.";
        try
        {
            return await _control!.ReadLineAsync(cancellationToken).ConfigureAwait(false) ?? ended;
        }
        catch (IOException)
        {
            return ended;
        }
    }
}
