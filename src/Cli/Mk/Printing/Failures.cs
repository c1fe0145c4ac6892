using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;

namespace MiniKube.Cli.Mk.Printing;

/// <summary>The errors of a command that goes on with other objects. As in kubectl, they are printed at the end, and a single one in
/// another form than several.</summary>
public sealed class Failures
{
    private readonly List<Exception[]> _groups = [];

    public int Count => _groups.Sum(group => group.Length);

    /// <summary>Whether a missing object counts as a success.</summary>
    public bool IgnoresNotFound { get; set; }

    public bool AreAllNotFound => _groups.TrueForAll(group => group.All(error => error is StatusException { IsNotFound: true }));

    /// <summary>The error with what was being done before its message, such as <c>creating</c>, and the file if there is one.</summary>
    public static StatusException While(string doing, string file, StatusException error) => file.Length == 0
        ? error
        : new(error.Status with { Message = $"error when {doing} \"{file}\": {error.Status.Message}" }, error);

    /// <summary>Several messages on one line, as kubectl joins them.</summary>
    public static string Join(IEnumerable<string> messages) =>
        messages.Distinct().ToList() is var all && all is [var one] ? one : $"[{string.Join(", ", all)}]";

    public void Add(Exception error) => AddGroup([error]);

    public void Clear() => _groups.Clear();

    /// <summary>For a command that cannot go on after an error.</summary>
    public void ThrowFirst()
    {
        if (_groups is [[var first, ..], ..]) throw first;
    }

    /// <summary>Errors that share a line if there are others too.</summary>
    public void AddGroup(IEnumerable<Exception> errors)
    {
        if (errors.Where(e => !IgnoresNotFound || e is not StatusException { IsNotFound: true }).ToArray() is [_, ..] group)
            _groups.Add(group);
    }

    /// <summary>Keeps the error if the action fails.</summary>
    public async Task TryAsync(Func<Task> act)
    {
        try
        {
            await act();
        }
        catch (Exception e) when (e is StatusException or CommandException or PatchException)
        {
            Add(e);
        }
    }

    /// <returns>The exit code.</returns>
    public async Task<int> ReportAsync()
    {
        IEnumerable<string> lines = _groups switch
        {
            [[StatusException only]] => [ErrorText.Of(only).TrimEnd('\n')],
            [[var only]] => [(only.Message.StartsWith("error: ", StringComparison.Ordinal) ? "" : "error: ") + only.Message.TrimEnd('\n')],
            [var only] => only.Select(AmongOthers),
            _ => _groups.Select(group => group is [var one] ? AmongOthers(one) : Join(group.Select(e => e.Message))),
        };
        foreach (var line in lines) await Console.Error.WriteLineAsync(line);
        return Count == 0 ? 0 : 1;
    }

    private static string AmongOthers(Exception error) => error switch
    {
        StatusException { Reason: StatusReason.Invalid } refusal => ErrorText.Of(refusal, ""),
        StatusException refusal => ErrorText.Of(refusal),
        _ => error.Message,
    };
}
