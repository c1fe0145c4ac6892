using System.Runtime.ExceptionServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace MiniKube.Machinery.Hosting;

/// <summary>Adds components to a host. Nothing here affects the process, so any number of hosts can run side by side.</summary>
public static class HostedComponents
{
    /// <summary>Adds a component as a hosted service. The host does not wait for it to be ready, and stops components in the reverse order
    /// of their registration. A component that ends by itself stops the host. If it failed, stopping the host throws the reason.</summary>
    /// <param name="run">Runs until cancelled; it may then return or throw <see cref="OperationCanceledException"/>.</param>
    public static IServiceCollection AddComponent(this IServiceCollection services, Func<ILoggerFactory, CancellationToken, Task> run) =>
        services
            // Each component limits its own shutdown, and some take longer than the host's 30 seconds.
            .Configure<HostOptions>(host => host.ShutdownTimeout = Timeout.InfiniteTimeSpan)
            .AddSingleton<IHostedService>(provider => new ComponentService(
                run, provider.GetRequiredService<ILoggerFactory>(), provider.GetRequiredService<IHostApplicationLifetime>()));

    /// <summary>For a host that does not own its process, such as a web server inside a component, or a control plane inside a test. By
    /// default, every host intercepts SIGTERM, SIGINT and SIGQUIT.</summary>
    public static IServiceCollection LeaveSignalsToProcess(this IServiceCollection services) =>
        services.AddSingleton<IHostLifetime>(new EmbeddedLifetime());

    /// <summary>A host that is stopped while it starts would report a cancelled start, and not stop its services.</summary>
    internal static void StopOnceStarted(this IHostApplicationLifetime application) =>
        application.ApplicationStarted.Register(application.StopApplication);

    private sealed class ComponentService(Func<ILoggerFactory, CancellationToken, Task> run, ILoggerFactory logs,
        IHostApplicationLifetime application) : BackgroundService
    {
        // Kept from the host, which would log a stack trace even for a port that is in use, and then stop without an error.
        private ExceptionDispatchInfo? _failure;

        public override async Task StopAsync(CancellationToken cancellationToken)
        {
            await base.StopAsync(cancellationToken).ConfigureAwait(false);
            _failure?.Throw();
        }

        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            try
            {
                await run(logs, stoppingToken).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
            {
                // It was told to stop.
            }
            catch (Exception e)
            {
                _failure = ExceptionDispatchInfo.Capture(e);
            }

            if (!stoppingToken.IsCancellationRequested) application.StopOnceStarted();
        }
    }

    private sealed class EmbeddedLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
