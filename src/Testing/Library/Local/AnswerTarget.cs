using System.Globalization;
using System.Text.RegularExpressions;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Local;

/// <summary>Reads which calls a <see cref="LocalAnswer"/> takes.</summary>
internal static partial class AnswerTarget
{
    public const string Form = "[service/|pod/]NAME[.NAMESPACE]:PORT with a port number, such as service/db:5432 or pod/db-*:5432";

    /// <summary>Also accepts a DNS name with <c>.svc</c>, as it appears in an operator's errors.</summary>
    /// <returns>A rule without its local port, or null if the text is malformed.</returns>
    public static AnswerRule? Parse(string text)
    {
        if (Pattern().Match(text) is not { Success: true, Groups: var groups }) return null;
        var (kind, name) = (groups["kind"].Value is "svc" ? "service" : groups["kind"].Value, groups["name"].Value);
        var port = int.Parse(groups["port"].Value, CultureInfo.InvariantCulture);
        return port is < 1 or > ushort.MaxValue ? null : (kind, name.Split('.'), groups["domain"].Success) switch
        {
            (_, [_], false) => new(kind, name, "*", port),
            ("" or "service", [var service, var ns], true) => new("service", service, ns, port),
            ("" or "pod", [var pod, _, var ns], true) => new("pod", pod, ns, port),
            (_, [var first, var ns], false) => new(kind, first, ns, port),
            ("pod", [.., var ns], false) => new(kind, name[..^(ns.Length + 1)], ns, port),
            _ => null,
        };
    }

    [GeneratedRegex(@"^((?<kind>service|svc|pod)/)?(?<name>[a-z0-9*-]+(\.[a-z0-9*-]+)*?)(?<domain>\.svc(\.cluster\.local)?)?"
        + @":(?<port>[0-9]{1,5})\z")]
    private static partial Regex Pattern();
}
