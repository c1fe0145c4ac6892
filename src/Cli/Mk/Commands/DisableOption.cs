using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>--disable</c> of <c>mk up</c> and <c>mk init</c>.</summary>
internal sealed class DisableOption : Option<string[]>
{
    public DisableOption() : base("--disable")
    {
        Description = $"parts to leave out: {string.Join(", ", OptionalParts.All)}; adds to the earlier ones, "
            + "`PART-` enables one again, and `none` all";
        HelpName = "PARTS";
    }

    public ClusterSpec Apply(ParseResult result, ClusterSpec spec)
    {
        var values = ListChange.Split(result.GetValue(this));
        if (values.Count == 0)
            return spec;

        // A misspelled part is refused, also in a removal.
        foreach (var value in values)
            _ = OptionalParts.Parse(Name, value.TrimEnd('-'));

        return spec with { Disabled = OptionalParts.Parse(Name, string.Join(',', ListChange.Apply(spec.Disabled, values))) };
    }
}
