using System.Runtime.InteropServices;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Hosting.Release;

namespace MiniKube.Machinery.Hosting;

/// <summary>Stops the host at the first SIGTERM, SIGINT or SIGQUIT. Unlike .NET's console lifetime, it lets a second signal end the
/// process, as Kubernetes' components do. Also logs the exceptions that no task observed.</summary>
internal sealed class ProcessLifetime(string name, IHostApplicationLifetime application, ILogger log) : IHostLifetime, IDisposable
{
    private PosixSignalRegistration[] _signals = [];
    private bool _wasSignalled;

    public Task WaitForStartAsync(CancellationToken cancellationToken)
    {
        _signals =
        [
            PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal),
            PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal),
            PosixSignalRegistration.Create(PosixSignal.SIGQUIT, OnSignal),
        ];
        TaskScheduler.UnobservedTaskException += OnUnobserved;
        HostingLog.Started(log, name, KubernetesVersion.Git, Environment.ProcessId);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose()
    {
        TaskScheduler.UnobservedTaskException -= OnUnobserved;
        foreach (var signal in _signals) signal.Dispose();
    }

    private void OnSignal(PosixSignalContext context)
    {
        if (Interlocked.Exchange(ref _wasSignalled, true)) return;
        context.Cancel = true;
        var signal = context.Signal.ToString();
        HostingLog.Signalled(log, name, signal);
        application.StopOnceStarted();
    }

    private void OnUnobserved(object? sender, UnobservedTaskExceptionEventArgs e)
    {
        HostingLog.Unobserved(log, e.Exception, name);
        e.SetObserved();
    }
}
