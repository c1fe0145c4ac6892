using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Commands.Simulated;

/// <summary>The options of <c>mk up</c> that only a simulated cluster has. Those for components have the names that k3s gives them.
/// </summary>
internal sealed class SimulatedOptions
{
    public const string Flag = ClusterChoice.SimulatedFlag;
    private const string None = "none";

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
    private readonly Option<bool?> _noScheduler = new("--disable-scheduler") { Description = $"with {Flag}: run no scheduler" };
    private readonly Option<string[]> _apiServer = Arg("apiserver");
    private readonly Option<string[]> _scheduler = Arg("scheduler");
    private readonly Option<string[]> _manager = Arg("controller-manager");

    public IEnumerable<Option> All => [_simulated, .. Settings];

    private Option[] Settings => [_controllers, _noScheduler, _apiServer, _scheduler, _manager];

    /// <exception cref="CommandException">One of the settings is given.</exception>
    public void RequireUnused(ParseResult result)
    {
        if (Array.Find(Settings, o => result.GetResult(o) is { Implicit: false }) is { } given)
            throw new CommandException($"{given.Name} applies only to a simulated cluster; add {Flag}");
    }

    public SimulationSpec Apply(ParseResult result, SimulationSpec spec) => spec with
    {
        Controllers = Values(result, _controllers, CommaLists.Split) ?? spec.Controllers,
        DisableScheduler = result.GetValue(_noScheduler) ?? spec.DisableScheduler,
        ApiServerFlags = Values(result, _apiServer, AsFlags) ?? spec.ApiServerFlags,
        SchedulerFlags = Values(result, _scheduler, AsFlags) ?? spec.SchedulerFlags,
        ControllerManagerFlags = Values(result, _manager, AsFlags) ?? spec.ControllerManagerFlags,
    };

    /// <summary>Null if the option is not given.</summary>
    private static string[]? Values(ParseResult result, Option<string[]> option, Func<string[], IEnumerable<string>> convert) =>
        result.GetValue(option) switch
        {
            null or [] => null,
            [None] => [],
            var values when values.Any(value => value.Trim('-', ',', ' ') is "" or None) =>
                throw new CommandException($"{option.Name} needs values that are not empty, or only `{None}`"),
            var values => [.. convert(values)],
        };

    private static IEnumerable<string> AsFlags(string[] values) => values.Select(value => "--" + value.TrimStart('-'));

    private static Option<string[]> Arg(string component) => new($"--kube-{component}-arg")
    {
        Description = $"with {Flag}: flag for mk-{component}; can be repeated, and `{None}` removes all",
        HelpName = "FLAG=VALUE",
    };
}
