using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions.Rules;

/// <summary>The relative path of a rule: <c>.spec.name</c>, <c>['a.b'].c</c>.</summary>
internal static class RulePath
{
    /// <summary>Returns the steps of the path for error messages. Long steps are shortened, because each error repeats them.</summary>
    /// <returns>Empty if the path is malformed.</returns>
    public static string[] Parse(string path) => [.. (Steps(path) ?? []).Select(step => LongText.Shorten(step))];

    /// <summary>Whether the path is well-formed and leads through the properties and maps of the schema.</summary>
    public static bool Exists(SchemaNode schema, string path)
    {
        if (Steps(path) is not { Count: > 0 } steps)
            return false;
        SchemaNode? at = schema;
        foreach (string step in steps)
        {
            string name = step.Replace(@"\'", "'", StringComparison.Ordinal).Replace(@"\\", @"\", StringComparison.Ordinal);
            at = (at?.Find(name) ?? at?.Restrictions?.Find(name))?.Node ?? (at?.Type == SchemaType.Map ? at.Element : null);
        }
        return at is not null;
    }

    private static List<string>? Steps(string path)
    {
        List<string> steps = [];
        for (int i = 0; i < path.Length;)
        {
            bool isKey = path[i] == '[';
            string close = isKey ? "']" : ".[";
            int start = i + (isKey ? 2 : 1);
            if ((isKey ? !path.AsSpan(i).StartsWith("['", StringComparison.Ordinal) : path[i] != '.') || start >= path.Length)
                return null;
            int end = isKey ? path.IndexOf(close, start, StringComparison.Ordinal) : path.IndexOfAny(close.ToCharArray(), start);
            if (isKey && end < 0)
                return null;
            end = end < 0 ? path.Length : end;
            if (end == start)
                return null;
            steps.Add(path[start..end]);
            i = isKey ? end + 2 : end;
        }
        return steps;
    }
}
