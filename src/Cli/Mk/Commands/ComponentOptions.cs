using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>--kubelet-arg</c> and the other options that pass flags to a component. They have the names that k3s gives them.</summary>
internal sealed class ComponentOptions
{
    private readonly Dictionary<ProcessKind, Option<string[]>> _options = Component.All.ToDictionary(c => c.Kind,
        c => new Option<string[]>(c.Option)
        {
            Description = $"flag for {(c.Kind == ProcessKind.Store ? "the store" : c.Name)}; adds to the earlier ones, "
                + "`FLAG-` removes one, and `none` all",
            HelpName = "FLAG=VALUE",
        });

    public IEnumerable<Option> All => Component.All.Select(c => Of(c.Kind));

    public Option<string[]> Of(ProcessKind kind) => _options[kind];

    /// <summary>The saved flags of a component, with the changes of its option.</summary>
    /// <param name="defaults">See <see cref="FlagMerge.Apply"/>.</param>
    public IReadOnlyList<string> Merge(ParseResult result, ProcessKind kind, IReadOnlyList<string> saved, params string[] defaults)
    {
        var values = result.GetValue(Of(kind)) ?? [];
        if (values.Any(value => value.Trim('-', ',', ' ') is ""))
            throw new CommandException($"{Of(kind).Name} needs values that are not empty");

        return values.Length == 0 ? saved : FlagMerge.Apply(saved, values, defaults);
    }

    /// <param name="kubeReserved">The reservation that the kubelet has without the user's flags.</param>
    public ClusterSpec Apply(ParseResult result, ClusterSpec spec, string? kubeReserved = null)
    {
        string[] defaults = kubeReserved is null ? [] : [$"--kube-reserved={kubeReserved}"];
        foreach (var component in Component.All.Where(c => result.GetValue(Of(c.Kind))?.Length > 0))
            spec = component.WithFlags(spec, Merge(result, component.Kind, component.FlagsIn(spec), defaults));

        return spec;
    }
}
