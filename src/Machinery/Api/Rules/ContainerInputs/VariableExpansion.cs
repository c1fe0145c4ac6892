using System.Text;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules.ContainerInputs;

/// <summary>Expands <c>$(NAME)</c>; <c>$$</c> is a dollar sign, and a reference that cannot be resolved stays as it is.</summary>
public static class VariableExpansion
{
    /// <summary>Linux takes no longer argument or variable. References to references could otherwise double a text without end.</summary>
    public const int MaxLength = 128 * 1024;

    /// <summary>The <c>subPath</c> or expanded <c>subPathExpr</c> of a mount; empty if it has neither.</summary>
    /// <exception cref="ContainerConfigException">The expression refers to a variable that is not set, or is empty.</exception>
    public static string SubPath(VolumeMount mount, IReadOnlyDictionary<string, string> environment)
    {
        if (mount.SubPathExpr is not { Length: > 0 } expression) return mount.SubPath ?? "";
        var missing = new SortedSet<string>(StringComparer.Ordinal);
        var path = Expand(expression, name =>
        {
            if (!environment.TryGetValue(name, out var value) || value.Length == 0) missing.Add(name);
            return value;
        });
        return missing.Count == 0 ? path : throw new ContainerConfigException($"missing value for {string.Join(", ", missing)}");
    }

    /// <exception cref="ContainerConfigException">The result is longer than a process can be given.</exception>
    public static string Expand(string input, Func<string, string?> lookup)
    {
        if (!input.Contains('$')) return input;
        var output = new StringBuilder(input.Length);
        var lastEnd = input.LastIndexOf(')');
        for (var i = 0; i < input.Length; i++)
        {
            if (input[i] != '$' || i + 1 >= input.Length)
            {
                output.Append(input[i]);
                continue;
            }
            if (input[i + 1] == '$')
            {
                output.Append('$');
                i++;
                continue;
            }
            var end = input[i + 1] == '(' && i < lastEnd ? input.IndexOf(')', i + 2) : -1;
            if (end < 0)
            {
                output.Append('$');
                continue;
            }
            var name = input[(i + 2)..end];
            output.Append(lookup(name) ?? $"$({name})");
            if (output.Length > MaxLength)
                throw new ContainerConfigException($"the expansion of variable references is longer than {MaxLength} bytes");
            i = end;
        }
        return output.ToString();
    }
}
