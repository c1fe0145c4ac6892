using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;

namespace MiniKube.Testing;

/// <summary>Turns options into the body of the host's <c>POST /clusters</c>. The host checks the names of controllers and flags.</summary>
internal static class ClusterRequest
{
    public static JsonObject For(TestClusterOptions options)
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
        return new JsonObject
        {
            ["nodes"] = options.Nodes,
            ["gpus"] = options.Gpus,
            ["quickEviction"] = options.QuickEviction,
            ["multiTenant"] = options.MultiTenant,
            ["controllers"] = Texts(Controllers(options)),
            ["scheduler"] = options.Scheduler,
            ["certManager"] = options.CertManager,
            ["loadBalancerPool"] = options.LoadBalancerPool,
            ["apiServerFlags"] = Texts(options.ApiServerFlags),
            ["schedulerFlags"] = Texts(options.SchedulerFlags),
            ["controllerManagerFlags"] = Texts(options.ControllerManagerFlags),
        };
    }

    public static bool Runs(TestClusterOptions options, string controller) => Controllers(options) is var list
        && (list.Contains(controller) || (list.Contains("*") && !list.Contains($"-{controller}")));

    private static List<string> Controllers(TestClusterOptions options) =>
        [.. options.Controllers.Except(options.DisabledControllers), .. options.DisabledControllers.Select(name => $"-{name}")];

    private static void RequireTexts(IReadOnlyList<string>? texts, [CallerArgumentExpression(nameof(texts))] string name = "")
    {
        if (texts?.Any(string.IsNullOrWhiteSpace) != false)
            throw new ArgumentException("The list must not be null, or have an empty item.", name);
    }

    private static JsonArray Texts(IEnumerable<string> texts) => new([.. texts.Select(text => (JsonNode)text)]);
}
