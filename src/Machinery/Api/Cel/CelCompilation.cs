using System.Diagnostics.CodeAnalysis;

namespace MiniKube.Machinery.Api.Cel;

/// <summary>The result of compiling an expression: a program, or errors.</summary>
public sealed class CelCompilation
{
    private readonly string _text;
    private readonly List<CelIssue> _issues = [];
    private int _length;

    internal CelCompilation(string text) => _text = text;

    /// <summary>Null where there are errors.</summary>
    public CelProgram? Program { get; internal set; }

    public IReadOnlyList<CelIssue> Issues => _issues;

    [MemberNotNullWhen(true, nameof(Program))]
    public bool IsSuccess => Program is not null;

    /// <summary>All errors in the order of the text, as people know them from elsewhere.</summary>
    public string Message => string.Join('\n', _issues.OrderBy(i => i.Line).ThenBy(i => i.Column));

    internal void Report(int offset, string message)
    {
        if (_issues.Count == CelLimits.Issues || _length > CelLimits.IssuesLength) return;
        var issue = CelIssue.At(_text, offset, message);
        _issues.Add(issue);
        _length += message.Length + issue.SourceLine.Length + issue.Column;
    }

    internal CelCompilation Fail(string message)
    {
        Report(-1, message);
        return this;
    }
}
