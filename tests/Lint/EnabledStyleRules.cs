using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.Loader;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace MiniKube.Lint;

/// <summary>Runs those style analyzers of the SDK whose rules <c>.editorconfig</c> turns on. The compiler would run all of them, more than
/// a hundred, whatever the configuration says.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed partial class EnabledStyleRules : DiagnosticAnalyzer
{
    private static readonly Assembly Own = typeof(EnabledStyleRules).Assembly;

    /// <summary>The second one depends on the first.</summary>
    private static readonly string[] Libraries = ["Microsoft.CodeAnalysis.CodeStyle.dll", "Microsoft.CodeAnalysis.CSharp.CodeStyle.dll"];

    private readonly DiagnosticAnalyzer[] _analyzers;

    public EnabledStyleRules()
    {
        var enabled = EnabledRules();
        _analyzers = [.. AllAnalyzers().Where(analyzer => analyzer.SupportedDiagnostics.Any(rule => enabled.Contains(rule.Id)))];
        SupportedDiagnostics = [.. _analyzers.SelectMany(analyzer => analyzer.SupportedDiagnostics)];
        enabled.ExceptWith(SupportedDiagnostics.Select(rule => rule.Id));
        if (enabled.Count > 0) throw new InvalidOperationException($"the SDK has no analyzer for {string.Join(", ", enabled)}");
    }

    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; }

    public override void Initialize(AnalysisContext context)
    {
        foreach (var analyzer in _analyzers) analyzer.Initialize(context);
    }

    private static HashSet<string> EnabledRules()
    {
        using var configuration = new StreamReader(Own.GetManifestResourceStream("editorconfig")!);
        return [.. EnabledRule().Matches(configuration.ReadToEnd()).Select(match => match.Groups[1].Value)];
    }

    private static IEnumerable<DiagnosticAnalyzer> AllAnalyzers()
    {
        var folder = Own.GetCustomAttributes<AssemblyMetadataAttribute>().Single(attribute => attribute.Key == "CodeStyleFolder").Value!;
        return Libraries.SelectMany(
            library => new AnalyzerFileReference(Path.Combine(folder, library), new Loader()).GetAnalyzers(LanguageNames.CSharp));
    }

    [GeneratedRegex(@"^dotnet_diagnostic\.(IDE\d+)\.severity *= *(warning|error)", RegexOptions.Multiline)]
    private static partial Regex EnabledRule();

    private sealed class Loader : IAnalyzerAssemblyLoader
    {
        public Assembly LoadFromPath(string fullPath) => AssemblyLoadContext.GetLoadContext(Own)!.LoadFromAssemblyPath(fullPath);

        public void AddDependencyLocation(string fullPath) => LoadFromPath(fullPath);
    }
}
