using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Local;

/// <summary>The port and the process of one <see cref="LocalAnswer"/>. It runs on this machine, outside the sandbox.</summary>
/// <param name="name">What messages call it.</param>
internal sealed class AnswerProcess(LocalAnswer answer, string name) : IAsyncDisposable
{
    /// <summary>These lie below the ports of outgoing connections, which could take a free port before the program listens on it.</summary>
    private const int FirstPort = 20000, PortCount = 10000;

    private const int ProbeMilliseconds = 40;

    private static readonly ConcurrentDictionary<int, bool> Reserved = new();

    private readonly CancellationTokenSource _end = new();
    private readonly LastLines _lastLines = new();
    private Task _running = Task.CompletedTask;

    public AnswerRule Rule => answer.Rule with { LocalPort = Port };

    public string Name => name;

    public int Port { get; } = ReservePort();

    /// <summary>Returns when the program listens.</summary>
    /// <exception cref="TestClusterException">It ends first, or does not listen in time.</exception>
    public async Task StartAsync(string folder, string kubeconfig, Action<string> output, TimeSpan maxWait,
        CancellationToken cancellationToken)
    {
        var command = new ProcessStartInfo("/bin/sh", ["-c", answer.Command]) { WorkingDirectory = folder };
        command.Environment["PORT"] = Port.ToString(CultureInfo.InvariantCulture);
        _running = RunAsync(command, kubeconfig, line =>
        {
            _lastLines.Add(line);
            output($"[answer {answer.Target}] {line}");
        });
        for (var clock = Stopwatch.StartNew(); !await ListensAsync(cancellationToken).ConfigureAwait(false);)
        {
            if (_running.IsFaulted) await _running.ConfigureAwait(false);
            if (_running.IsCompleted) throw Failure("ended before it listened on 127.0.0.1:$PORT");
            if (clock.Elapsed > maxWait)
                throw Failure(FormattableString.Invariant($"did not listen on 127.0.0.1:$PORT within {maxWait.TotalSeconds:0.#} seconds"));
            await Task.Delay(ProbeMilliseconds, cancellationToken).ConfigureAwait(false);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Reserved.TryRemove(Port, out _);
        _end.Dispose();
    }

    private static int ReservePort()
    {
        var start = RandomNumberGenerator.GetInt32(PortCount);
        foreach (var port in Enumerable.Range(start, PortCount).Select(offset => FirstPort + (offset % PortCount)))
        {
            if (!Reserved.ContainsKey(port) && Ports.WhyNotFree([port]) is null && Reserved.TryAdd(port, true)) return port;
        }

        throw new TestClusterException("This machine has no free port for the program of an answer.");
    }

    private async Task RunAsync(ProcessStartInfo command, string kubeconfig, Action<string> output)
    {
        await using var sandbox = new PlainSandbox();
        await ClientProcess.RunAsync(sandbox, command, kubeconfig, output, _end.Token).ConfigureAwait(false);
    }

    private async Task<bool> ListensAsync(CancellationToken cancellationToken)
    {
        await using var probe = await Ports.ConnectAsync(new IPEndPoint(IPAddress.Loopback, Port), cancellationToken).ConfigureAwait(false);
        return probe is not null;
    }

    private TestClusterException Failure(string problem)
    {
        var title = $"The program of {name} {problem}. {(_lastLines.IsEmpty ? "It printed nothing." : "The end of its output:")}";
        return new(_lastLines.Below(title, indent: "  "));
    }
}
