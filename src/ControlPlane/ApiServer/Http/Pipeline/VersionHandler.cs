using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Hosting.Release;

namespace MiniKube.ControlPlane.ApiServer.Http.Pipeline;

/// <summary>GET /version.</summary>
/// <param name="emulated">The release whose gates and kinds the server has.</param>
public sealed class VersionHandler(Version emulated) : IPathHandler
{
    public const string GitVersion = KubernetesVersion.Git;

    private readonly byte[] _body = ObjectJson.ToBytes(new JsonObject
    {
        ["major"] = KubernetesVersion.Major,
        ["minor"] = KubernetesVersion.Minor,
        ["emulationMajor"] = KubernetesVersion.Major,
        ["emulationMinor"] = $"{emulated.Minor}",
        ["minCompatibilityMajor"] = KubernetesVersion.Major,
        ["minCompatibilityMinor"] = $"{emulated.Minor - 1}",
        ["gitVersion"] = GitVersion,
        ["gitCommit"] = BuildInfo.GitCommit,
        ["gitTreeState"] = "", // the build does not check for uncommitted changes
        ["buildDate"] = KubernetesVersion.ReleaseDate,
        ["goVersion"] = BuildInfo.Runtime,
        ["compiler"] = BuildInfo.Compiler,
        ["platform"] = BuildInfo.Platform,
    });

    public static bool Handles(HttpRequest request) => request.Path == "/version" || request.Path == "/version/";

    public async ValueTask<bool> TryHandleAsync(HttpContext http)
    {
        if (!Handles(http.Request))
            return false;
        await BodyWriter.WriteAsync(http, StatusCodes.Status200OK, new ResponseFormat(false, ObjectForm.Full, true), _body);
        return true;
    }
}
