using MiniKube.Machinery.Api.Cel;

namespace MiniKube.ControlPlane.ApiServer.Configuration;

/// <summary>CEL expressions in configuration files.</summary>
internal static class ConfiguredExpression
{
    /// <param name="results">The kinds of values that the expression may have, if that is known before it is evaluated.</param>
    /// <exception cref="ConfigurationException">The expression is not valid.</exception>
    public static CelProgram Compile(this CelEnvironment environment, string expression, string field, params CelKind[] results)
    {
        ConfigurationFile.Require(expression.Trim().Length > 0, field, "Required value");
        CelCompilation compilation = environment.Compile(expression);
        ConfigurationFile.Require(compilation.IsSuccess, field, $"compilation failed: {compilation.Message}");
        CelKind kind = compilation.Program.ResultType.Kind;
        ConfigurationFile.Require(kind == CelKind.Dyn || results.Contains(kind), field,
            $"must evaluate to {string.Join(" or ", results).ToLowerInvariant()}");
        return compilation.Program;
    }

    /// <summary>An object type with these fields.</summary>
    public static CelType Object(string name, params (string Name, CelType Type)[] fields) =>
        CelType.Object(name, field => fields.FirstOrDefault(f => f.Name == field).Type);
}
