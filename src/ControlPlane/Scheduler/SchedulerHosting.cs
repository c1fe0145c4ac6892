using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.Machinery.Hosting.Tracing;

namespace MiniKube.ControlPlane.Scheduler;

/// <summary>Adds the scheduler to a host.</summary>
public static class SchedulerHosting
{
    public static IServiceCollection AddScheduler(this IServiceCollection services, SchedulerOptions options) =>
        services.AddComponent(options.Tracing, (logs, stop) => SchedulerApp.RunAsync(options, logs, stop));
}
