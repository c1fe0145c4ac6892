using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Cel.Libraries;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>The expressions by which classes and claims select devices.</summary>
public static class DeviceSelection
{
    private const int MaxLength = 10 * 1024;
    private const int MostAttributes = 32;
    private const int LongestDomain = 63;
    private const int LongestName = 32;
    private const int LongestValue = 64;

    private static readonly CelEnvironment Environment = CelEnvironment.Kubernetes.WithBind().With(new CelVariable("device", DeviceType()));

    /// <summary>Why the expression cannot be used, in Kubernetes' words; null if it can.</summary>
    public static FieldError? Check(FieldPath path, string expression)
    {
        if (expression.Length > MaxLength) return FieldError.TooLong(path, MaxLength);
        var compilation = Environment.Compile(expression);
        if (!compilation.IsSuccess) return FieldError.Invalid(path, expression, $"compilation failed: {compilation.Message}");
        var result = compilation.Program.ResultType;
        if (!result.Matches(CelType.Bool) && !result.Matches(CelType.Dyn))
            return FieldError.Invalid(path, expression, $"must evaluate to bool or the unknown type, not {result}");
        return compilation.Program.EstimatedCost.Max > CelLimits.CostOfCall
            ? FieldError.Forbidden(path, "too complex, exceeds cost limit")
            : null;
    }

    /// <summary>Compiles a stored expression for <see cref="Evaluate"/>.</summary>
    public static CelCompilation Compile(string expression) => Environment.Compile(expression);

    /// <summary>Returns a boolean or an error. Exceeding the cost limit is an error.</summary>
    public static CelValue Evaluate(CelProgram selector, string driver, Device device)
    {
        var value = selector.Evaluate([new DeviceVariable(driver, device)]).Value;
        return value.Kind is CelKind.Bool or CelKind.Error
            ? value
            : CelValue.Fail($"CEL result of type {value.Kind.ToString().ToLowerInvariant()} could not be converted to bool");
    }

    /// <summary>Whether expressions can read the value of an attribute as a version.</summary>
    public static bool IsVersion(string text) => Semver.Parse(text) is not null;

    private static CelType DeviceType()
    {
        var attributes = ByDomain(CelType.Dyn.WithMaxSize(LongestValue));
        var capacity = ByDomain(QuantityLibrary.Type);
        return CelType.Object("kubernetes.DRADevice", field => field switch
        {
            "driver" => CelType.String.WithMaxSize(LongestDomain),
            "attributes" => attributes,
            "capacity" => capacity,
            "allowMultipleAllocations" => CelType.Bool,
            _ => null,
        });
    }

    /// <summary>The domain is the part of a qualified name before the slash.</summary>
    private static CelType ByDomain(CelType value)
    {
        var byName = CelType.Map(CelType.String.WithMaxSize(LongestName), value).WithMaxSize(MostAttributes);
        return CelType.Map(CelType.String.WithMaxSize(LongestDomain), byName).WithMaxSize(MostAttributes);
    }
}
