using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Patterns;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>The method of a GRPCRoute's match as a path, which is <c>/service/method</c>.</summary>
internal static class GrpcMatches
{
    private const string AnyName = "[^/]+";

    /// <summary>Null if the match is not that of a GRPCRoute, or has no method.</summary>
    public static GrpcMethod? MethodOf(RouteMatch match) => match.Method is { ValueKind: JsonValueKind.Object } method
        ? ApiJson.FromDocument<GrpcMethod>(JsonObject.Create(method)!)
        : null;

    /// <summary>A service and a method have the highest precedence, then a service alone, and then a method alone.</summary>
    public static TextMatch PathOf(GrpcMethod method)
    {
        if (method.Type == "RegularExpression")
        {
            var expression = $"^/(?:{method.Service ?? AnyName})/(?:{method.Method ?? AnyName})$";
            return new TextMatch(MatchKind.Pattern, $"{method.Service}/{method.Method}", new ValuePattern(expression));
        }

        return (method.Service, method.Method) switch
        {
            ([_, ..], [_, ..]) => TextMatch.ExactPath($"/{method.Service}/{method.Method}"),
            (_, [_, ..] name) => new TextMatch(MatchKind.Prefix, "/") { Expression = new($"^/{AnyName}/{Regex.Escape(name)}$") },
            _ => TextMatch.PathPrefix($"/{method.Service}"),
        };
    }
}
