using MiniKube.Testing.Exploring;

namespace MiniKube.Testing.Tests.Exploring;

/// <summary>Entries of a journal, each written as <c>USER VERB RESOURCE NAME [REFUSAL]</c>. The user <c>system</c> is a controller.
/// </summary>
internal static class Writes
{
    public static List<Write> All(params string[] lines) => [.. lines.Select((line, index) => Of(line) with { Sequence = index + 1 })];

    public static Write Of(string line)
    {
        var words = line.Split(' ');
        var (resource, reason) = (words[2].Split('/'), words.ElementAtOrDefault(4));
        var code = reason switch { null => words[1] == "create" ? 201 : 200, "Conflict" => 409, "Forbidden" => 403, _ => 422 };
        return new(1, DateTimeOffset.UnixEpoch, words[0], "", words[1], resource[0], resource.ElementAtOrDefault(1) ?? "", "default",
            words[3], code, reason, Changed: reason is null, null, false, false, OfUser: words[0] != "system", null, null);
    }

    public static Outcome RunOf(params string[] lines) => new(RunScript.User, Fired: true, null, null, All(lines), []);
}
