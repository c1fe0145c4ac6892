using MiniKube.Machinery.Controllers.Policies;
using MiniKube.Machinery.Controllers.Protections;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tracing;

namespace MiniKube.Machinery.Controllers;

/// <summary>The flags of every process that runs controllers. They carry kube-controller-manager's names.</summary>
public sealed record ControllerFlags
{
    private readonly bool? _protections;

    [Flag("kubeconfig", "Path to the kubeconfig file. A process in a pod uses its service account if this is not set.")]
    public string Kubeconfig { get; init; } = "";

    [Flag("controllers",
        "A list of controllers to enable. '*' enables all on-by-default controllers, 'foo' enables the controller named 'foo', '-foo' disables it.")]
    public IReadOnlyList<string> Controllers { get; init; } = ["*"];

    [Flag("kube-api-qps", "Requests per second that each controller may send to the API server.")]
    public double KubeApiQps { get; init; } = 50;

    [Flag("kube-api-burst", "Requests that each controller may send to the API server at once.")]
    public int KubeApiBurst { get; init; } = 100;

    [Flag("secure-port", "The port on which to serve health and metrics. If 0, they are not served.")]
    public int SecurePort { get; init; } = 10257;

    [Flag("multi-tenant", "Apply the limits that keep tenants apart. They delay or skip some work that Kubernetes does.")]
    public bool MultiTenant { get; init; }

    [Flag("protections", "The same as --multi-tenant, over which it takes precedence.")]
    public bool Protections { get => _protections ?? MultiTenant; init => _protections = value; }

    [FlagGroup]
    public SecureServingFlags Serving { get; init; } = new();

    [FlagGroup]
    public LeaderElectionFlags LeaderElection { get; init; } = new();

    [FlagGroup]
    public LoggingFlags Logging { get; init; } = new();

    [FlagGroup]
    public GateFlags Gates { get; init; } = new();

    [FlagGroup]
    public TracingFlags Tracing { get; init; } = new();

    /// <summary>The policy that <c>--multi-tenant</c> selects.</summary>
    public IControllerPolicy Policy => Protections ? new ProtectivePolicy() : new KubernetesPolicy();

    /// <summary>The first error in the flags, or null.</summary>
    /// <param name="known">The names of all controllers of the process.</param>
    public string? Validate(IReadOnlyCollection<string> known)
    {
        var unknown = Controllers.Select(c => c.TrimStart('-')).FirstOrDefault(c => c != "*" && !known.Contains(c));
        return unknown is null
            ? null
            : $"\"{unknown}\" is not in the list of known controllers: {string.Join(", ", known.Order(StringComparer.Ordinal))}";
    }

    /// <summary>Whether <c>--controllers</c> enables this controller. Its name takes precedence over <c>*</c>.</summary>
    public bool IsEnabled(string controller) =>
        Controllers.Contains(controller) || (!Controllers.Contains("-" + controller) && Controllers.Contains("*"));
}
