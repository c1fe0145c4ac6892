using System.Runtime.InteropServices;
using MiniKube.Machinery.Hosting.Release;

namespace MiniKube.Machinery.Hosting.Metrics;

/// <summary>How the components were built.</summary>
public static class BuildInfo
{
    public const string Compiler = "roslyn";

    /// <summary>Empty unless the project of the executable records it, as ApiServer.csproj does.</summary>
    public static string GitCommit => AppContext.GetData("MiniKube.GitCommit") as string ?? "";

    public static string Runtime => $"dotnet{Environment.Version}";

    public static string Platform => $"linux/{(RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? "arm64" : "amd64")}";

    public static void AddTo(MetricRegistry metrics) => metrics
        .Gauge("kubernetes_build_info", "Always 1. The labels describe the version.",
            "major", "minor", "git_version", "git_commit", "git_tree_state", "build_date", "go_version", "compiler", "platform")
        .With(KubernetesVersion.Major, KubernetesVersion.Minor, KubernetesVersion.Git, GitCommit, "", KubernetesVersion.ReleaseDate,
            Runtime, Compiler, Platform).Set(1);
}
