namespace MiniKube.Machinery.Api.Cel;

/// <summary>What an expression may cost, in units of about 50 ns, and how large it may be. The numbers are those of Kubernetes.</summary>
public static class CelLimits
{
    /// <summary>The code points of an expression.</summary>
    public const int ExpressionLength = 100_000;

    /// <summary>The maximum total length of the expressions in a policy or webhook configuration. Kubernetes has no limit.</summary>
    public const int PolicyLength = 200_000;

    /// <summary>The characters of all rules of a CustomResourceDefinition. Large ones have 30,000. Kubernetes has no limit.</summary>
    public const int DefinitionLength = 200_000;

    /// <summary>How deep expressions nest, brackets and chains of operators counted.</summary>
    public const int ExpressionDepth = 250;

    /// <summary>The cost of one evaluation.</summary>
    public const long CostOfCall = 1_000_000;

    /// <summary>The cost of all validation rules of an object, or of all expressions of a policy and binding.</summary>
    public const long CostOfObject = 10_000_000;

    /// <summary>The cost of all match conditions of a webhook or a policy.</summary>
    public const long CostOfMatchConditions = 2_500_000;

    /// <summary>The estimated cost of a validation rule of a CustomResourceDefinition.</summary>
    public const long EstimatedCostOfRule = 10_000_000;

    /// <summary>The estimated cost of all validation rules of a CustomResourceDefinition.</summary>
    public const long EstimatedCostOfDefinition = 100_000_000;

    /// <summary>The bytes of an evaluated message expression.</summary>
    public const int MessageBytes = 5 * 1024;

    /// <summary>The characters, and sixteenths of elements, that one evaluation may create. Some functions cost little and create
    /// much.</summary>
    internal const long CreatedCharacters = 16 * 1024 * 1024;

    /// <summary>How many of these take as long as a unit of cost.</summary>
    internal const long WorkPerCost = 16;

    /// <summary>The errors that are reported for one expression.</summary>
    internal const int Issues = 100;

    /// <summary>The total length of errors, including their quoted source lines, after which no more are reported.</summary>
    internal const int IssuesLength = 16 * 1024;

    /// <summary>The maximum length of a type's name, and of a type as shown in a message.</summary>
    public const int TypeLength = 500;

    /// <summary>The types that a type consists of: <c>map(string, int)</c> has three.</summary>
    internal const int TypeParts = 1000;

    /// <summary>How deep type inference follows types and the variables in them. It is a fixed number, so that a stored expression
    /// compiles to the same program on every server.</summary>
    internal const int InferenceDepth = 2 * TypeParts;

    /// <summary>The steps of type inference for one expression. Types beyond them are taken as dynamic.</summary>
    internal static int InferenceSteps(int length) => Math.Min(2000 + (40 * length), 1_000_000);
}
