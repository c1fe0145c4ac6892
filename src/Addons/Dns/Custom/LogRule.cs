using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Addons.Dns.Custom;

/// <summary>CoreDNS's <c>log</c>: which queries are logged.</summary>
/// <param name="Classes">Some of <c>success</c>, <c>denial</c>, <c>error</c> and <c>all</c>.</param>
internal sealed record LogRule(Zones Zones, string[] Classes)
{
    public static LogRule Parse(Directive line)
    {
        var classes = line.Block.SelectMany(option => option.Words is ["class", _, ..] && option.Words.Skip(1).All(IsClass)
            ? option.Words.Skip(1)
            : throw option.Unsupported("class success, denial, error or all"));
        return new(line.ZonesOf(line.Words.Skip(1)), [.. classes.DefaultIfEmpty("all")]);
    }

    public bool Covers(string name, byte[] response)
    {
        var kind = ResponseReader.Code(response) switch
        {
            ResponseCode.NoError when ResponseReader.HasAnswers(response) => "success",
            ResponseCode.NoError or ResponseCode.NXDomain => "denial",
            _ => "error",
        };
        return Zones.Contains(name) && (Classes.Contains(kind) || Classes.Contains("all"));
    }

    private static bool IsClass(string word) => word is "success" or "denial" or "error" or "all";
}
