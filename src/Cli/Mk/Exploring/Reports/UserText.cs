using System.Net;
using System.Text.RegularExpressions;
using MiniKube.Cli.Mk.Printing;

namespace MiniKube.Cli.Mk.Exploring.Reports;

/// <summary>Keeps logs, names and values as text in a report.</summary>
internal static partial class UserText
{
    /// <summary>Removes colors, and spells out other control characters.</summary>
    public static string Plain(string text) => TerminalText.Escape(Color().Replace(text, ""));

    /// <summary>As <see cref="Plain"/>, for an element or an attribute of HTML or XML. Half a surrogate pair is replaced too.</summary>
    public static string Markup(string text) => WebUtility.HtmlEncode(Plain(text)).Replace('\ufffe', '\ufffd').Replace('\uffff', '\ufffd');

    [GeneratedRegex(@"\e\[[0-9;]*m")]
    private static partial Regex Color();
}
