using System.CommandLine;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>--kubelet-arg</c> and the other options that pass flags to a component. They have the names that k3s gives them.</summary>
internal sealed class ComponentOptions
{
    public const string None = "none";

    private readonly Dictionary<ProcessKind, Option<string[]>> _options = Component.All.ToDictionary(c => c.Kind,
        c => new Option<string[]>(c.Option)
        {
            Description = $"flag for {(c.Kind == ProcessKind.Store ? "the store" : c.Name)}; can be repeated, and `{None}` removes all",
            HelpName = "FLAG=VALUE",
        });

    public IEnumerable<Option> All => Component.All.Select(c => Of(c.Kind));

    /// <summary>The values of an option that replaces a list: empty for <c>none</c>, and null if the option is not given.</summary>
    public static string[]? Values(ParseResult result, Option<string[]> option) => result.GetValue(option) switch
    {
        null or [] => null,
        [None] => [],
        var values when values.Any(value => value.Trim('-', ',', ' ') is "" or None) =>
            throw new CommandException($"{option.Name} needs values that are not empty, or only `{None}`"),
        var values => values,
    };

    public Option<string[]> Of(ProcessKind kind) => _options[kind];

    /// <summary>Null if the option is not given.</summary>
    public string[]? Flags(ParseResult result, ProcessKind kind) =>
        Values(result, Of(kind))?.Select(value => "--" + value.TrimStart('-')).ToArray();

    public ClusterSpec Apply(ParseResult result, ClusterSpec spec) =>
        Component.All.Aggregate(spec, (changed, c) => Flags(result, c.Kind) is { } flags ? c.WithFlags(changed, flags) : changed);
}
