using System.Text.RegularExpressions;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace MiniKube.Architecture.Tests.Surface;

/// <summary>Reads the code of a compiled assembly, to find the names that are written in it as strings.</summary>
internal static partial class Literals
{
    /// <summary>The methods of a type that have code, with its lambdas, state machines and nested types.</summary>
    public static IEnumerable<MethodDefinition> MethodsOf(TypeDefinition type) =>
        type.Methods.Where(method => method.HasBody).Concat(type.NestedTypes.SelectMany(MethodsOf));

    /// <summary>The strings that the instructions load, in their order.</summary>
    public static IEnumerable<string> In(IEnumerable<Instruction> code) => code.Select(step => step.Operand).OfType<string>();

    /// <summary>The name that a method has in the source. For a lambda or a state machine, that is the method around it.</summary>
    public static string SourceName(MethodDefinition method)
    {
        var generated = GeneratedName().Match($"{method.Name} {method.DeclaringType.Name}");
        return generated.Success ? generated.Groups[1].Value : method.Name;
    }

    [GeneratedRegex(@"<(\w+)>")]
    private static partial Regex GeneratedName();
}
