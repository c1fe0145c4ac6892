using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Release;

namespace MiniKube.Cli.Mk.Commands.Simulated;

/// <summary>The options of <c>mk up</c> that only a simulated cluster has.</summary>
internal sealed class SimulatedOptions(ComponentOptions components)
{
    public const string Flag = ClusterChoice.SimulatedFlag;
    private const string EmulationFlag = "--emulated-version";
    private const string None = ListChange.None;

    private readonly Option<bool?> _simulated = new(Flag)
    {
        Description = "run the control plane in one process, with simulated nodes: no root and no containers; "
            + "the state folder is ~/.local/state/mk by default",
    };
    private readonly Option<string[]> _controllers = new("--controllers")
    {
        Description = $"with {Flag}: controllers to run, as in kube-controller-manager: '*,-job-controller'; or `{None}` (default *)",
        HelpName = "LIST",
    };
    private readonly Option<bool?> _certManager = new("--cert-manager")
    {
        Description = $"with {Flag}: run a stand-in for cert-manager, for manifests that have Certificates and Issuers",
    };
    private readonly Option<bool?> _noScheduler = new("--disable-scheduler") { Description = $"with {Flag}: run no scheduler" };
    private readonly Option<string[]> _pool = new(AddressPools.Flag)
    {
        Description = $"with {Flag}: addresses for Services of type LoadBalancer, such as 192.0.2.0/24; or `{None}` (default)",
        HelpName = "CIDR|RANGE",
    };
    private readonly Option<string?> _gpus = new(SimulatedGpus.Flag)
    {
        Description = $"with {Flag}: GPUs of each node, such as 8 or count=8,model=A100,memory=80Gi,linked=4; they are published in "
            + $"ResourceSlices, or with resource=nvidia.com/gpu as that extended resource; or `{None}` (default)",
        HelpName = "GPUS",
    };

    private readonly Option<string?> _emulated = new(EmulationFlag)
    {
        Description = $"with {Flag}: the release of Kubernetes whose feature gates and kinds the cluster has: "
            + $"{KubernetesVersion.Previous} or {KubernetesVersion.Release} (default)",
        HelpName = "RELEASE",
    };

    public IEnumerable<Option> All => [_simulated, .. Settings];

    /// <summary>The options for those components that a simulated cluster has.</summary>
    public IEnumerable<Option> OfComponents =>
        [components.Of(ProcessKind.ApiServer), components.Of(ProcessKind.Scheduler), components.Of(ProcessKind.ControllerManager)];

    private Option[] Settings => [_controllers, _noScheduler, _certManager, _pool, _gpus, _emulated];

    /// <summary>The earlier release that the cluster emulates, or null.</summary>
    public static Version? EmulationOf(SimulationSpec spec) =>
        spec.ApiServerFlags.LastOrDefault(flag => flag.StartsWith($"{EmulationFlag}=", StringComparison.Ordinal)) is { } given
        && FeatureSet.ParseRelease(given.Split('=', 2)[1]) == KubernetesVersion.Previous
            ? KubernetesVersion.Previous
            : null;

    /// <exception cref="CommandException">One of the settings is given.</exception>
    public void RequireUnused(ParseResult result)
    {
        if (Array.Find(Settings, o => result.GetResult(o) is { Implicit: false }) is { } given)
            throw new CommandException($"{given.Name} applies only to a simulated cluster; add {Flag}");
    }

    public SimulationSpec Apply(ParseResult result, SimulationSpec spec) => spec with
    {
        Controllers = MergeControllers(result, spec.Controllers),
        CertManager = result.GetValue(_certManager) ?? spec.CertManager,
        DisableScheduler = result.GetValue(_noScheduler) ?? spec.DisableScheduler,
        LoadBalancerPool = MergePool(result, spec.LoadBalancerPool),
        Gpus = result.GetValue(_gpus) switch
        {
            null => spec.Gpus,
            None => null,
            var gpus => gpus,
        },
        ApiServerFlags = components.Merge(result, ProcessKind.ApiServer, WithEmulation(result, spec.ApiServerFlags)),
        SchedulerFlags = components.Merge(result, ProcessKind.Scheduler, spec.SchedulerFlags),
        ControllerManagerFlags = components.Merge(result, ProcessKind.ControllerManager, spec.ControllerManagerFlags),
    };

    private IReadOnlyList<string> WithEmulation(ParseResult result, IReadOnlyList<string> flags) => result.GetValue(_emulated) is { } text
        ? [.. flags.Where(flag => flag.Split('=')[0] != _emulated.Name), $"{_emulated.Name}={text}"]
        : flags;

    private List<string> MergeControllers(ParseResult result, IReadOnlyList<string> saved)
    {
        List<string> values = [.. CommaLists.Split(result.GetValue(_controllers))];
        if (values is [None])
            return [];

        if (values.Exists(value => value.Trim('-', ' ') is "" or None))
            throw new CommandException($"{_controllers.Name} needs values that are not empty, or only `{None}`");

        return FlagMerge.MergeControllers(saved, values);
    }

    /// <summary>The pool is saved as it was typed, so a removal must repeat a whole network or range.</summary>
    private string? MergePool(ParseResult result, string? saved)
    {
        var pool = ListChange.Apply(ListChange.Split([saved ?? ""]), ListChange.Split(result.GetValue(_pool)));
        return pool.Count > 0 ? string.Join(',', pool) : null;
    }
}
