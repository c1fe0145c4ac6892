using System.Runtime.CompilerServices;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Clusters;

/// <summary>Turns options into the body of the host's <c>POST /clusters</c>. The host checks the names of controllers and flags.</summary>
internal static class ClusterRequestBuilder
{
    public static ClusterRequest For(TestClusterOptions options)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(options.Nodes);
        if (options.WaitTimeout != Timeout.InfiniteTimeSpan)
            ArgumentOutOfRangeException.ThrowIfLessThan(options.WaitTimeout, TimeSpan.Zero);
        RequireTexts(options.Controllers);
        RequireTexts(options.DisabledControllers);
        RequireTexts(options.ApiServerFlags);
        RequireTexts(options.SchedulerFlags);
        RequireTexts(options.ControllerManagerFlags);
        if (options.ControllerManagerFlags.Any(flag => flag.Split('=')[0] == "--controllers"))
            throw new ArgumentException("Use Controllers and DisabledControllers instead of the flag --controllers.", nameof(options));
        return new ClusterRequest
        {
            Nodes = options.Nodes,
            Gpus = options.Gpus,
            QuickEviction = options.QuickEviction,
            MultiTenant = options.MultiTenant,
            Controllers = Controllers(options),
            Scheduler = options.Scheduler,
            CertManager = options.CertManager,
            LoadBalancerPool = options.LoadBalancerPool,
            ApiServerFlags = options.EmulatedVersion is { } release
                ? [$"--emulated-version={release}", .. options.ApiServerFlags]
                : options.ApiServerFlags,
            SchedulerFlags = options.SchedulerFlags,
            ControllerManagerFlags = options.ControllerManagerFlags,
        };
    }

    private static List<string> Controllers(TestClusterOptions options) =>
        [.. options.Controllers.Except(options.DisabledControllers), .. options.DisabledControllers.Select(name => $"-{name}")];

    private static void RequireTexts(IReadOnlyList<string>? texts, [CallerArgumentExpression(nameof(texts))] string name = "")
    {
        if (texts?.Any(string.IsNullOrWhiteSpace) != false)
            throw new ArgumentException("The list must not be null, or have an empty item.", name);
    }
}
