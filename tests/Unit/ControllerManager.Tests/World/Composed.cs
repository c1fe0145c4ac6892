using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Composition;
using MiniKube.ControlPlane.ControllerManager.Protections.Monitoring;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControllerManager.Tests.World;

/// <summary>Controllers from the table of the real process, so that a test fails if the table leaves out a protection.</summary>
internal static class Composed
{
    public static IController Collector(ControllerContext context) => Create("garbage-collector-controller", context);

    public static IController Quotas(ControllerContext context) => Create("resourcequota-controller", context);

    public static IController Namespaces(ControllerContext context) => Create("namespace-controller", context);

    public static IController Jobs(ControllerContext context) => Create("job-controller", context);

    public static IController Create(string name, ControllerContext context, ControllerManagerOptions? options = null) =>
        ControllerTable.For(options ?? ForTenants).Single(e => e.Name == name).Create(context)!;

    public static ControllerManagerOptions ForTenants => new() { Process = new() { MultiTenant = true } };

    public static ControllerManagerOptions Options(bool protections) => new() { Process = new() { Protections = protections } };

    public static AggregatedGroups MonitorGuard(TimeProvider? time = null, ILogger? log = null) =>
        new(time ?? TimeProvider.System, log ?? NullLogger.Instance);
}
