using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Patterns;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Addons.Gateway.Routing;

/// <summary>An Ingress that takes a share of the requests of an equal rule, as in ingress-nginx.</summary>
internal sealed class Canary(CanaryRules rules, Target target, RouteSource source)
{
    private readonly TextMatch? _headerValue = rules switch
    {
        { HeaderValue: { } value } => new(MatchKind.Exact, value),
        { HeaderPattern: { } pattern } => new(MatchKind.Pattern, pattern, new ValuePattern(pattern)),
        _ => null,
    };

    public Target Target => target;

    public RouteSource Source => source;

    public bool Takes(HttpRequest request, Random random) =>
        ByHeader(request) ?? ByCookie(request) ?? random.Next(rules.TotalWeight) < rules.Weight;

    private static bool? Decision(string? value) => value switch
    {
        "always" => true,
        "never" => false,
        _ => null,
    };

    private bool? ByHeader(HttpRequest request)
    {
        string? value = rules.Header is null ? null : (string?)request.Headers[rules.Header];
        if (_headerValue is null) return Decision(value);

        return _headerValue.Matches(value) ? true : null;
    }

    private bool? ByCookie(HttpRequest request) => rules.Cookie is null ? null : Decision(request.Cookies[rules.Cookie]);
}
