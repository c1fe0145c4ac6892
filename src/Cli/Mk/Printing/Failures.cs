using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Cli.Mk.Printing;

/// <summary>The errors of a command that goes on with other objects. As in kubectl, they are printed at the end, and a single one in
/// another form than several.</summary>
public sealed class Failures
{
    private readonly List<Exception> _errors = [];

    public int Count => _errors.Count;

    /// <summary>The error with what was being done before its message, such as <c>creating</c>, and the file.</summary>
    public static StatusException While(string doing, string file, StatusException error) =>
        new(error.Status with { Message = $"error when {doing} \"{file}\": {error.Status.Message}" }, error);

    public void Add(Exception error) => _errors.Add(error);

    /// <returns>The exit code.</returns>
    public async Task<int> ReportAsync()
    {
        foreach (var error in _errors)
        {
            await Console.Error.WriteLineAsync(error is StatusException refusal
                ? (Count > 1 && refusal.Reason == StatusReason.Invalid ? ErrorText.Of(refusal, "") : ErrorText.Of(refusal))
                : (Count > 1 ? error.Message : $"error: {error.Message}"));
        }

        return Count == 0 ? 0 : 1;
    }
}
