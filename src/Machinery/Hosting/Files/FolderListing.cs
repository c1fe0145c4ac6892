namespace MiniKube.Machinery.Hosting.Files;

/// <summary>Lists folders that another program may remove at any moment. A folder that does not exist has no entries.</summary>
public static class FolderListing
{
    /// <summary>The full paths of the entries that are not folders.</summary>
    public static string[] Files(string folder, string pattern = "*", SearchOption depth = SearchOption.TopDirectoryOnly) =>
        OrEmpty(() => Directory.GetFiles(folder, pattern, depth));

    /// <summary>The full paths of the folders in a folder.</summary>
    public static string[] Folders(string folder, string pattern = "*") => OrEmpty(() => Directory.GetDirectories(folder, pattern));

    private static string[] OrEmpty(Func<string[]> list)
    {
        try
        {
            return list();
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }
}
