using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Serves the node's log folder at <c>/logs/</c>. Links that lead out of it are not followed, because a pod that mounts the
/// folder can create them.</summary>
/// <param name="podLogs">Appears as <c>pods/</c>, wherever it is.</param>
public sealed class NodeLogs(string folder, string podLogs)
{
    public const string SystemFolder = "/var/log";
    private const string Pods = "pods";
    private const int BufferBytes = 64 * 1024;

    /// <exception cref="RequestException">There is no such file or folder, or the request is a query of the journal.</exception>
    public async Task ServeAsync(HttpContext http)
    {
        if (http.Request.Query.ContainsKey("query"))
            throw new RequestException(StatusCodes.Status400BadRequest, "the parameter query needs enableSystemLogQuery, which is off");
        var url = http.Request.Path.Value!;
        var path = url["/logs".Length..].Trim('/');
        http.Response.Headers.XContentTypeOptions = "nosniff";
        using var found = Open(path);
        if (found?.Kind == InodeKind.File) await SendFileAsync(http, found);
        else if (found?.Kind != InodeKind.Folder && path.Length > 0)
            throw new RequestException(StatusCodes.Status404NotFound, "404 page not found\n");
        else if (url.EndsWith('/')) await SendListAsync(http, found, isTop: path.Length == 0);
        // The location is relative, so that it also works behind the API server's proxy.
        else http.Response.Redirect(Uri.EscapeDataString(url.Split('/')[^1]) + "/", permanent: true);
    }

    private Inode? Open(string path)
    {
        try
        {
            var isOfPods = path.Split('/')[0] == Pods;
            using var root = Inode.At(isOfPods ? podLogs : folder);
            return path.Contains('\0') ? null : InnerPath.Open(root, isOfPods ? "." + path[Pods.Length..] : path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static Task SendListAsync(HttpContext http, Inode? list, bool isTop)
    {
        var names = new SortedSet<string>(isTop ? [Pods + "/"] : [], StringComparer.Ordinal);
        foreach (var name in list?.Names() ?? [])
        {
            using var entry = list!.Find(name);
            names.Add(Encoding.UTF8.GetString(name) + (entry?.Kind == InodeKind.Folder ? "/" : ""));
        }
        var links = names.Select(name =>
            $"<a href=\"{string.Join('/', name.Split('/').Select(Uri.EscapeDataString))}\">{WebUtility.HtmlEncode(name)}</a>\n");
        http.Response.ContentType = "text/html; charset=utf-8";
        return http.Response.WriteAsync($"<!doctype html>\n<pre>\n{string.Concat(links)}</pre>\n", http.RequestAborted);
    }

    /// <summary>Sends what the file has at this moment, or the one range that the client asks for.</summary>
    private static async Task SendFileAsync(HttpContext http, Inode inode)
    {
        await using var file = inode.OpenRead();
        var (response, length) = (http.Response, file.Length);
        var (start, end) = (0L, length);
        if (http.Request.GetTypedHeaders().Range?.Ranges.ToArray() is [var range])
        {
            (start, end) = range.From is { } from ? (from, Math.Min(range.To ?? length, length - 1) + 1)
                : (Math.Max(0, length - (range.To ?? 0)), length);
            response.Headers.ContentRange = start < end ? $"bytes {start}-{end - 1}/{length}" : $"bytes */{length}";
            if (start >= end) throw new RequestException(StatusCodes.Status416RangeNotSatisfiable, "invalid range: failed to overlap\n");
            response.StatusCode = StatusCodes.Status206PartialContent;
        }
        (response.ContentType, response.ContentLength, response.Headers.AcceptRanges) = ("text/plain; charset=utf-8", end - start, "bytes");
        file.Position = start;
        if (HttpMethods.IsGet(http.Request.Method))
            await StreamCopyOperation.CopyToAsync(file, response.Body, end - start, BufferBytes, http.RequestAborted);
    }
}
