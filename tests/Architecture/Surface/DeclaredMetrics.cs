using System.Text.RegularExpressions;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace MiniKube.Architecture.Tests.Surface;

/// <summary>Lists the metrics that an assembly declares, each with its labels. Unlike a scrape, this also finds the metrics that appear
/// only with a flag or after a failure.</summary>
internal static partial class DeclaredMetrics
{
    public static IEnumerable<Entry> Of(string assembly)
    {
        using var module = ModuleDefinition.ReadModule(assembly);
        return [.. module.Types.SelectMany(type => Literals.MethodsOf(type).SelectMany(method => DeclaredBy(type, method)))];
    }

    private static List<Entry> DeclaredBy(TypeDefinition type, MethodDefinition method)
    {
        List<Entry> entries = [];
        List<string> arguments = [];
        foreach (var step in method.Body.Instructions)
        {
            arguments.AddRange(StringsOf(step));
            if (step.Operand is string text && TypeLine().Match(text) is { Success: true } line)
                entries.Add(new Entry(line.Groups[1].Value, ""));
            if (step.Operand is not MethodReference called || !TakesText(called)) continue;

            if (HasHelpParameter(called)) entries.AddRange(Declaration(arguments));
            else if (called.DeclaringType == type && type.Name.EndsWith("Metrics", StringComparison.Ordinal))
                entries.AddRange(arguments.Where(name => NameWithUnit().IsMatch(name)).Select(name => new Entry(name, "")));
            arguments.Clear();
        }

        return entries;
    }

    /// <param name="arguments">The strings of a call: a name, a help text, and then the labels.</param>
    private static IEnumerable<Entry> Declaration(List<string> arguments)
    {
        // A name that is composed at run time is listed by its fixed parts, as in container_pressure_*_stalled_seconds_total.
        var name = string.Join('*', arguments.TakeWhile(text => !IsHelp(text)).Where(text => text.Contains('_', StringComparison.Ordinal)));
        var labels = arguments.SkipWhile(text => !IsHelp(text)).Where(text => Label().IsMatch(text));
        return name.Length == 0 ? [] : labels.Prepend("").Select(label => new Entry(name, label));
    }

    private static bool IsHelp(string text) => text.Contains(' ', StringComparison.Ordinal);

    private static bool TakesText(MethodReference called) => called.Parameters is [{ ParameterType.Name: nameof(String) }, ..]
        && called.DeclaringType.FullName.StartsWith("MiniKube.", StringComparison.Ordinal);

    /// <summary>A reference to a method of another assembly has no names of parameters.</summary>
    private static bool HasHelpParameter(MethodReference called) =>
        called.DeclaringType.Name == "MetricRegistry" || called.Parameters.Any(parameter => parameter.Name == "help");

    /// <summary>A string, or the strings of a static array of the same assembly, as which several metrics share their labels.</summary>
    private static IEnumerable<string> StringsOf(Instruction step)
    {
        if (step.OpCode != OpCodes.Ldsfld || step.Operand is not FieldDefinition { FieldType.Name: "String[]" } field)
            return Literals.In([step]);

        var initializer = field.DeclaringType.Methods.Where(m => m is { IsConstructor: true, IsStatic: true });
        var code = initializer.SelectMany(m => m.Body.Instructions).TakeWhile(s => s.Operand != field);
        return Literals.In(code.Reverse().TakeWhile(s => s.OpCode != OpCodes.Stsfld));
    }

    [GeneratedRegex("_(total|seconds|bytes)$")]
    private static partial Regex NameWithUnit();

    [GeneratedRegex(@"^[A-Za-z]\w*$")]
    private static partial Regex Label();

    [GeneratedRegex(@"# TYPE (\w+) ")]
    private static partial Regex TypeLine();
}
