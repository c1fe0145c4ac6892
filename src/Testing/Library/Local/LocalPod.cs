using System.Collections.Concurrent;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Local;

/// <summary>The files, namespaces and routes of a local program. Like a pod, they outlive the restarts of the program.</summary>
internal sealed partial class LocalPod : IAsyncDisposable
{
    private const int MinProbeMilliseconds = 40, MaxProbeMilliseconds = 500, KilledCode = 128 + (int)StopSignal.Kill;

    private readonly LocalProgram _program;
    private readonly PodSettings _settings;
    private readonly Namespaces _namespaces;
    private readonly PodFolder _folder = new();
    private readonly PodCommand _command;
    private readonly ConcurrentQueue<string> _notices = new();
    private readonly CancellationTokenSource _end = new();
    private PodSession? _session;
    private ISandbox? _sandbox;
    private DeletionGuard? _guard;
    private Task _following = Task.CompletedTask, _instance = Task.CompletedTask;
    private volatile Exception? _failure;
    private volatile bool _isRunning;
    private volatile StopSignal _lastSignal;
    private int _disposed;

    private LocalPod(LocalProgram program, PodSettings settings, Namespaces namespaces)
    {
        (_program, _settings, _namespaces) = (program, settings, namespaces);
        _command = new PodCommand(program, _folder, HasOwnPaths);
    }

    public PodContainer Container => _session!.Container;

    /// <summary>Such as <c>system:serviceaccount:default:manager</c>.</summary>
    public string User => Container.User;

    public string PodName => Container.PodName;

    /// <inheritdoc cref="ISandbox.ProcessId"/>
    public int? ProcessId => _sandbox?.ProcessId;

    public bool HasOwnPaths => _namespaces.WhyNot is null;

    public bool HasOwnNetwork { get; private set; }

    /// <summary>Which files of the machine the program can change at its mount paths; null if there are none.</summary>
    public string? Warning => _guard?.Warning;

    /// <summary>What <see cref="WaitUntilReadyAsync"/> last waited for, as a clause about the program.</summary>
    public string WhyNotReady { get; private set; } = "it has not started";

    /// <summary>Runs one instance until it ends, and returns its exit code. Cancelling kills it and its children.</summary>
    /// <exception cref="TestClusterException">The program could not be started, or the cluster has stopped.</exception>
    public Task<int> RunAsync(Action<string> output, CancellationToken cancellationToken)
    {
        SendAnswerOutputTo(output);
        var instance = RunInTurnAsync(output + _program.Output, cancellationToken);
        _instance = instance;
        return instance;
    }

    /// <summary>Returns when an instance passes its readiness probe, and the ports of its webhooks answer.</summary>
    public async Task WaitUntilReadyAsync(CancellationToken cancellationToken)
    {
        for (var pause = MinProbeMilliseconds; ; pause = Math.Min(pause + (pause / 8), MaxProbeMilliseconds))
        {
            if (_isRunning)
            {
                if (await Readiness.WhyNotAsync(_sandbox!, Container, cancellationToken).ConfigureAwait(false) is not { } reason) return;
                WhyNotReady = reason;
            }

            await Task.Delay(pause, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Sets the readiness of the workload's simulated pods.</summary>
    public Task SetReadyAsync(bool isReady, CancellationToken cancellationToken) => _session!.SetReadyAsync(isReady, cancellationToken);

    public void Send(StopSignal signal)
    {
        _lastSignal = signal;
        _sandbox!.Send(signal);
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        await _end.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_following, _instance).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_sandbox is not null) await _sandbox.DisposeAsync().ConfigureAwait(false);
        await EndCallsAsync().ConfigureAwait(false);
        _folder.Dispose();
        if (_session is not null) await _session.DisposeAsync().ConfigureAwait(false);
        _end.Dispose();
    }

    private async Task<int> RunInTurnAsync(Action<string> output, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _end.Token);
        while (_notices.TryDequeue(out var notice)) output($"({notice})");
        var turn = HasOwnNetwork ? null : Ports.TurnOf(Container);
        var waiting = turn?.WaitAsync(stop.Token) ?? Task.CompletedTask;
        if (!waiting.IsCompleted) WhyNotReady = "it waits for another program that has the same ports of this machine";
        await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            var code = stop.IsCancellationRequested ? KilledCode : await StartAsync(output, stop.Token).ConfigureAwait(false);
            if (_failure is { } failure && !cancellationToken.IsCancellationRequested)
                throw new TestClusterException($"{failure.Message} The program has been stopped.", failure);
            if (!stop.IsCancellationRequested) output(FormattableString.Invariant($"(exit code {code})"));
            return code;
        }
        finally
        {
            _isRunning = false;
            if (waiting.IsCompletedSuccessfully) turn?.Release();
        }
    }

    private Task<int> StartAsync(Action<string> output, CancellationToken cancellationToken)
    {
        if (!HasOwnNetwork && Ports.WhyNotFree(Ports.Called(Container)) is { } conflict)
            throw new TestClusterException($"The program cannot start, because {conflict}. Free the port, or change it in the manifest.");
        _folder.Write(Container, isStart: true);
        var command = _command.For(Container);
        var running = _sandbox!.RunAsync(_guard?.Around(command) ?? command, _settings.UsesTerminal ? null : output, cancellationToken);
        _isRunning = true;
        if (_lastSignal != default) _sandbox.Send(_lastSignal); // it came between two instances
        return running;
    }

    /// <summary>Keeps the files up to date, and ends the program with the session.</summary>
    private async Task FollowAsync()
    {
        try
        {
            while (true) _folder.Write(await _session!.NextAsync(_end.Token).ConfigureAwait(false), isStart: false);
        }
        catch (Exception e) when (!_end.IsCancellationRequested)
        {
            _failure = e as TestClusterException ?? new TestClusterException("The connection to the cluster was lost.", e);
            await _end.CancelAsync().ConfigureAwait(false);
        }
    }

    private void Notice(string text) => (_settings.Notice ?? _notices.Enqueue)(text);
}
