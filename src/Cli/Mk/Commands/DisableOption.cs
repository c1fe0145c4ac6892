using System.CommandLine;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>--disable</c> of <c>mk up</c> and <c>mk init</c>.</summary>
internal sealed class DisableOption : Option<string[]>
{
    public DisableOption() : base("--disable")
    {
        Description = $"parts to leave out: {string.Join(", ", OptionalParts.All)}; replaces the earlier list, and `none` enables all";
        HelpName = "PARTS";
    }

    public ClusterSpec Apply(ParseResult result, ClusterSpec spec) =>
        result.GetValue(this) is [_, ..] lists ? spec with { Disabled = OptionalParts.Parse(Name, string.Join(',', lists)) } : spec;
}
