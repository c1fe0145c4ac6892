using Microsoft.AspNetCore.Http;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Integration.Tests.Node;

public sealed class PrivateImageTests
{
    [Fact]
    public async Task An_image_is_pulled_with_the_login_of_the_node_and_gets_its_volumes()
    {
        using var folder = new TemporaryFolder();
        (await Tool.RunAsync("sh", ["-ec", $"""
            cd {folder.Path}; mkdir -p image/data; echo seed >image/data/file; chown -R 1000 image/data
            cp "$(command -v busybox)" image; ldd image/busybox | grep -o '/[^ ]*' | xargs -r cp --parents -t image
            tar -cf layer -C image .
            """])).Require();
        await using var registry = await ScriptedRegistry.StartAsync();
        var image = registry.Publish("app", [await File.ReadAllBytesAsync(folder["layer"])],
            """, "config": {"Volumes": {"/data": {}, "/var/lib/docker": {}}}""");
        foreach (var (path, respond) in registry.Routes.ToArray())
            registry.Routes[path] = http => http.Request.Headers.Authorization == "Basic bWU6cHc=" ? respond(http) : Challenge(http);

        await using var node = await RunningNode.StartAsync($$"""
              restartPolicy: Never
              containers:
              - name: main
                image: {{image}}
                securityContext: {runAsUser: 1000, readOnlyRootFilesystem: true}
                command: [/busybox, sh, -c]
                args: ["echo more >>/data/file; /busybox cat /data/file; /busybox grep -c ' /var/lib/docker ' /proc/mounts"]

            """, logins: $$"""{"auths": {"{{registry.Address}}": {"auth": "bWU6cHc="} } }""");

        await node.SeeAsync(status => status.Phase is "Succeeded" or "Failed");
        Assert.Equal("seed\nmore\n1\n", await node.LogAsync("main"));
    }

    private static Task Challenge(HttpContext http)
    {
        http.Response.StatusCode = StatusCodes.Status401Unauthorized;
        http.Response.Headers.WWWAuthenticate = "Basic realm=\"test\"";
        return Task.CompletedTask;
    }
}
