using System.Web;
using MiniKube.Machinery.Api.Cel.Costs;
using MiniKube.Machinery.Api.Cel.Values;
using MiniKube.Machinery.Api.Schema;
using static MiniKube.Machinery.Api.Cel.CelOverload;

namespace MiniKube.Machinery.Api.Cel.Libraries;

/// <summary>URLs: absolute ones, and paths that begin with a slash.</summary>
internal static class UrlLibrary
{
    public static CelType Url { get; } = CelType.Opaque("kubernetes.URL");

    public static IEnumerable<CelOverload> All =>
    [
        Global("url", [CelType.String], Url, c => UrlParts.TryParse(c[0].AsString, out var url) is { } error
            ? CelValue.Fail($"URL parse error during conversion from string: parse \"{c[0]}\": {error}")
            : new CelObject<UrlParts>(Url, url) { StepsToRead = c[0].AsString.Length }) with { Cost = CelCosts.Transform },
        Global("isURL", [CelType.String], CelType.Bool, c => UrlParts.IsValid(c[0].AsString)) with
        {
            Cost = CelCosts.ReadFirst,
            IsEstimated = false,
        },
        Part("getScheme", u => u.Scheme),
        Part("getHost", u => u.Host),
        Part("getHostname", u => u.HostName),
        Part("getPort", u => u.Port),
        Method("getEscapedPath", Url, [], CelType.String, EscapedPath),
        Method("getQuery", Url, [], CelType.Map(CelType.String, CelType.List(CelType.String)), Query),
    ];

    private static CelOverload Part(string name, Func<UrlParts, string> part) => Method(name, Url, [], CelType.String, c => part(Of(c[0])));

    private static UrlParts Of(in CelValue value) => ((CelObject<UrlParts>)value.AsObject).Value;

    /// <summary>As in Go, a path stays as it is written if that is a valid encoding. Otherwise it is decoded and encoded again.</summary>
    private static CelValue EscapedPath(CelCall call)
    {
        var path = Of(call[0]).Path;
        call.Budget.Work(path.Length);
        if (path.All(c => IsPlain(c) || "!'()*[]%".Contains(c, StringComparison.Ordinal))) return path;
        var bytes = HttpUtility.UrlDecodeToBytes(path.Replace("+", "%2B", StringComparison.Ordinal));
        call.Budget.Work(8L * bytes.Length);
        return string.Concat(bytes.Select(b => IsPlain((char)b) ? char.ToString((char)b) : Uri.HexEscape((char)b)));

        static bool IsPlain(char c) => char.IsAsciiLetterOrDigit(c) || "-_.~$&+,/:;=@".Contains(c, StringComparison.Ordinal);
    }

    private static CelValue Query(CelCall call)
    {
        var query = Of(call[0]).Query;
        call.Budget.Work(32L * query.Length);
        var values = query.Split('&', StringSplitOptions.RemoveEmptyEntries)
            .Where(part => !part.Contains(';', StringComparison.Ordinal) && UrlParts.HasValidEscapes(part))
            .Select(part => part.Split('=', 2))
            .GroupBy(part => Unescape(part[0]), part => (CelValue)Unescape(part.Length > 1 ? part[1] : ""));
        return new DictionaryMap(values.ToDictionary(g => (CelValue)g.Key, g => CelValue.ListOf([.. g])));
    }

    private static string Unescape(string text) => Uri.UnescapeDataString(text.Replace('+', ' '));
}
