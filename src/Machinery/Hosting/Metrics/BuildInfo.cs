using System.Runtime.InteropServices;

namespace MiniKube.Machinery.Hosting.Metrics;

/// <summary>The version of Kubernetes that the components implement, and how they were built.</summary>
public static class BuildInfo
{
    public const string Major = "1";
    public const string Minor = "36";
    public const string GitVersion = $"v{Major}.{Minor}.0";
    public const string BuildDate = "2026-04-22T00:00:00Z";
    public const string Compiler = "roslyn";

    /// <summary>Empty unless the project of the executable records it, as ApiServer.csproj does.</summary>
    public static string GitCommit => AppContext.GetData("MiniKube.GitCommit") as string ?? "";

    public static string Runtime => $"dotnet{Environment.Version}";

    public static string Platform => $"linux/{(RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? "arm64" : "amd64")}";

    public static void AddTo(MetricRegistry metrics) => metrics
        .Gauge("kubernetes_build_info", "Always 1. The labels describe the version.",
            "major", "minor", "git_version", "git_commit", "git_tree_state", "build_date", "go_version", "compiler", "platform")
        .With(Major, Minor, GitVersion, GitCommit, "", BuildDate, Runtime, Compiler, Platform).Set(1);
}
