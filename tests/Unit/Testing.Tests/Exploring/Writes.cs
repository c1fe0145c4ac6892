using MiniKube.Testing.Evidence;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Tests.Exploring;

/// <summary>Entries of a journal, each written as <c>USER VERB RESOURCE NAME [REFUSAL]</c>. The user <c>system</c> is a controller.
/// </summary>
internal static class Writes
{
    public static List<JournalEntry> All(params string[] lines) =>
        [.. lines.Select((line, index) => Of(line) with { Sequence = index + 1 })];

    public static JournalEntry Of(string line)
    {
        var words = line.Split(' ');
        var (resource, reason) = (words[2].Split('/'), words.ElementAtOrDefault(4));
        var code = reason switch { null => words[1] == "create" ? 201 : 200, "Conflict" => 409, "Forbidden" => 403, _ => 422 };
        var user = words[0] == "system" ? "system:kube-controller-manager" : words[0];
        return new(user, "", words[1], resource[0], resource.ElementAtOrDefault(1) ?? "", "default", words[3])
        {
            Sequence = 1,
            Time = DateTimeOffset.UnixEpoch,
            Code = code,
            Reason = reason,
            Changed = reason is null,
        };
    }

    public static Outcome RunOf(params string[] lines) => new(RunScript.User, Fired: true, null, null, All(lines), []);
}
