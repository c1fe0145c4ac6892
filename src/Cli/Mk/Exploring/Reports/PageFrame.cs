using MiniKube.Machinery.Hosting;

namespace MiniKube.Cli.Mk.Exploring.Reports;

/// <summary>What the pages of a search and of a rehearsal have in common. Their style extends that of the drills' report.</summary>
internal static class PageFrame
{
    /// <param name="mark">A comment by which a later run knows the file.</param>
    /// <param name="title">Text, not markup.</param>
    public static string Text(string mark, string title, string body, string style = "") => $"""
        <!doctype html>
        {mark}
        <html lang="en">
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width">
        <link rel="icon" href="data:,">
        <title>{UserText.Markup(title)}</title>
        <style>
        {typeof(PageFrame).Assembly.ReadText("report.css")}
        {typeof(PageFrame).Assembly.ReadText("search.css")}
        {style}
        </style>
        <main>
        {body}
        </main>
        </html>

        """;
}
