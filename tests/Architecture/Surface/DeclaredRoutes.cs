using System.Text.RegularExpressions;
using Mono.Cecil;

namespace MiniKube.Architecture.Tests.Surface;

/// <summary>Lists the HTTP paths and gRPC services that an assembly serves. The resources of the API server are not written as paths, so
/// the samples of stored data have those.</summary>
internal static partial class DeclaredRoutes
{
    private static readonly string[] ServerTypes = ["HttpContext", "IEndpointRouteBuilder"];

    public static IEnumerable<Entry> Of(string assembly)
    {
        using var module = ModuleDefinition.ReadModule(assembly);
        var routes = module.Types.SelectMany(type => PathsOf(type).Concat(Literals.MethodsOf(type).SelectMany(RegisteredBy))).ToList();
        var owner = Path.GetFileNameWithoutExtension(assembly);
        return routes.Count == 0 ? [] : routes.Prepend("").Select(route => new Entry(owner, route));
    }

    /// <summary>The paths that are written in a class that handles requests.</summary>
    private static IEnumerable<string> PathsOf(TypeDefinition type)
    {
        var code = Literals.MethodsOf(type).SelectMany(method => method.Body.Instructions).ToList();
        var takesRequests = type.Methods.SelectMany(method => method.Parameters).Any(p => ServerTypes.Contains(p.ParameterType.Name));
        var readsPaths = code.Exists(step => step.Operand is MethodReference { Name: "get_Path", DeclaringType.Name: "HttpRequest" });
        return takesRequests || readsPaths ? Literals.In(code).Where(text => UrlPath().IsMatch(text)) : [];
    }

    /// <summary>The gRPC services that a method binds, and the routes that it adds to the testing host.</summary>
    private static IEnumerable<string> RegisteredBy(MethodDefinition method)
    {
        List<string> texts = [];
        foreach (var step in method.Body.Instructions)
        {
            texts.AddRange(Literals.In([step]));
            if (step.Operand is not MethodReference called) continue;

            if (called is { Name: "BindService", HasThis: false }) yield return $"gRPC {called.DeclaringType.Name}";
            if (called is { Name: "Map", DeclaringType.Name: "TestingApi" }) yield return string.Join(' ', texts.TakeLast(2));
        }
    }

    [GeneratedRegex(@"^/(?!var/)[\w.{][\w./{}*-]*$")]
    private static partial Regex UrlPath();
}
