using Microsoft.Extensions.Hosting;
using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Portability;

namespace MiniKube.ControlPlane.Scheduler;

public static class Program
{
    public static async Task<int> Main(string[] args)
    {
        SystemAuthorities.Defer();
        var flags = FlagBinder.Bind<SchedulerOptions>("mk-scheduler", args, "MK_SCHEDULER");
        if (flags.Options is not { } options) return flags.Report();

        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddScheduler(options);
        return await builder.RunAsProcessAsync("mk-scheduler", options.Logging);
    }
}
